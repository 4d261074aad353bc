#pragma once

#define SUITE_VERSION "0.13.0"
