#pragma once

#define SUITE_VERSION "0.18.0"
