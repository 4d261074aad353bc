#pragma once

#define SUITE_VERSION "0.5.0"
