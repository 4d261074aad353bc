#pragma once

/* A function that may block, called on a thread of its own. Nobody can end such a thread. If it
 * still works when its owner closes, all that it uses stays until the process ends: a close
 * function that returns false has freed nothing, and its caller frees nothing of it either. */
struct async_call;

/* Starts a thread that calls work(arg) and then writes to the eventfd `wake_fd` (-1: none). `arg`
 * must stay valid until `work` returns. Returns NULL when no thread can be created. */
struct async_call *async_call_begin(void (*work)(void *arg), void *arg, int wake_fd);

/* Waits up to `timeout_ms` for the work of `*a`. If it has returned, `arg` has its results: frees
 * `*a`, sets it to NULL and returns true. */
bool async_call_is_over(struct async_call **a, int timeout_ms);

/* Waits in the same way, but always frees `a`. Returns false when its work continues: all that it
 * uses must stay. Also false for NULL: there was no thread for the work. */
bool async_call_end(struct async_call *a, int timeout_ms);

/* Ends `main`. Returns `status`, unless async_call_end has returned false: then exits with it at
 * once. The exit handlers would free OpenSSL's state while the remaining threads use it. */
int async_call_exit(int status);
