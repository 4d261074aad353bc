#pragma once

#define SUITE_VERSION "0.4.0"
