#pragma once

#define SUITE_VERSION "0.8.0"
