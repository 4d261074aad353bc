#pragma once

#define SUITE_VERSION "0.7.0"
