#pragma once

#define SUITE_VERSION "0.9.0"
