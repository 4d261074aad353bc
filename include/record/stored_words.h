#pragma once

/* Journals, logs, dead letters and files of actions have some facts only as words in an error. The
 * programs read the files of all releases by these words, and scripts select by them, so the words
 * must never change. No other text of ours may be searched for a fact: pass that as a field. */

/* ---- The handler may have stored a refused record: see letters/booked.h ---- */

/* One of these ends the error. */
#define BOOKED_NO_ANSWER      "; an earlier attempt had no answer, so the order may be booked"
#define BOOKED_NO_LAST_ANSWER "; the order may be booked"
#define BOOKED_STILL_RUNNING \
    "; the handler said that it was working on the order, so it may be booked"

/* This begins the summary, if there is one. */
#define BOOKED_SUMMARY "(may be booked) "

/* ---- A person has given a record up: see actions/action.h ---- */

/* The error is one of these three, and only a remark about a booking may end the first two. The
 * second is for a record that no line names, and that was given up as a part of its order. The
 * handler's last error follows the third. */
#define ACTION_GIVEN_UP_ERROR "given up by hand"
#define ACTION_UNLISTED_ERROR ACTION_GIVEN_UP_ERROR " when its order was closed"
#define ACTION_BEFORE_CAUSE   ACTION_GIVEN_UP_ERROR ": "

/* ---- The fault of an error: see letters/fault.h ---- */

/* This begins what the tracker has added to an error, such as advice or a remark. */
#define BEFORE_OWN_REMARK "; "

/* ---- The status of an HTTP response ---- */

/* The status follows, and then ": " and the body, as in "answered 503: try later". */
#define BEFORE_HTTP_STATUS "answered "

/* ---- A request that the tracker has cut off before its timeout: see letters/lead.h ---- */

#define STORED_CUT_OFF "no answer before the end of a stop or a handover"

/* ---- How a command has failed: see letters/shown_error.h ---- */

/* "command ended with exit status 1: KeyError", or "command ended by signal 9 (Killed)". */
#define STORED_COMMAND   "command "
#define STORED_ENDED     "ended "
#define STORED_WITH      "with "
#define STORED_NO_REASON "the command answered " /* its result follows */

/* Each of these three says that the command's output was no answer. */
#define STORED_NO_ANSWER      "; what it writes is no answer: "
#define STORED_OUTPUT_IGNORED ": the command's output was ignored; "
#define STORED_SEE_IGNORED    ": see processor.answer_ignored in the log"

#define STORED_ANSWER_RULE \
    "an answer needs \"result\" and the \"id\" of the request, not of the order"
