#pragma once

#define SUITE_VERSION "0.6.0"
