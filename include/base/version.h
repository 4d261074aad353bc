#pragma once

#define SUITE_VERSION "0.15.0"
