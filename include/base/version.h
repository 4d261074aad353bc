#pragma once

#define SUITE_VERSION "0.17.0"
