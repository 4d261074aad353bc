#pragma once

#define SUITE_VERSION "0.11.0"
