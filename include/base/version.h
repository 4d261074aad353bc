#pragma once

#define SUITE_VERSION "0.10.0"
