#pragma once

/* Derives the log and the name of a tracker from the path of its journal, for a monitor of several
 * trackers. In a pattern, * matches any text and ? one character, but no slash. Pure. */

/* True if the path has wildcards. */
bool tracker_path_is_pattern(const char *path);

/* True if both patterns have the same wildcards in the same order, as tracker_path_log requires. */
bool tracker_path_patterns_agree(const char *events, const char *log);

/* The path of the log that belongs to the journal `path`: the pattern `log`, where each wildcard is
 * replaced by the text that the same wildcard of the pattern `events` matches in `path`. If `log`
 * is NULL, it is `path` with the suffix .log. The caller frees it. */
char *tracker_path_log(const char *events, const char *path, const char *log);

/* The tracker's name: tracker-1 for run/tracker-1.events, eu for eu/tracker.events. Free it. */
char *tracker_path_name(const char *path);
