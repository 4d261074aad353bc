#pragma once

#define SUITE_VERSION "0.16.0"
