#pragma once

/* For a program that runs commands. In a container the program
 * may be process 1. That one inherits every process whose parent has ended, and has to wait for its
 * end: otherwise it stays as a zombie. Then this function returns in a child. Process 1 itself only
 * waits for processes, passes signals on to the child, and ends when the child does. */
void reaper_begin(void);
