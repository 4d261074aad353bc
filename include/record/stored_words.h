#pragma once

/* Journals, logs, dead letters and files of actions have three facts only as words in an error. The
 * programs read the files of all releases by these words, so the words must never change. */

/* ---- The handler may have stored a refused record: see letters/booked.h ---- */

/* One of these ends the error. */
#define BOOKED_NO_ANSWER      "; an earlier attempt had no answer, so the order may be booked"
#define BOOKED_NO_LAST_ANSWER "; the order may be booked"
#define BOOKED_STILL_RUNNING \
    "; the handler said that it was working on the order, so it may be booked"

/* This begins the summary, if there is one. */
#define BOOKED_SUMMARY "(may be booked) "

/* ---- A person has given a record up: see actions/action.h ---- */

/* This begins the error. */
#define ACTION_GIVEN_UP_ERROR "given up by hand"

/* The error of a record that no line names, and that was given up as a part of its order. */
#define ACTION_UNLISTED_ERROR ACTION_GIVEN_UP_ERROR " when its order was closed"

/* ---- The status of an HTTP response ---- */

/* The status follows, and then ": " and the body, as in "answered 503: try later". */
#define BEFORE_HTTP_STATUS "answered "
