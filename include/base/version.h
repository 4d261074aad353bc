#pragma once

#define SUITE_VERSION "0.12.0"
