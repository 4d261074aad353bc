#pragma once

#include "monitor/screen/panel.h"
#include "monitor/screen/table.h"

/* The contents of the lists, without their frames. panel_list.c chooses among them. Pure. */

/* The rows of a ui_table that are in sight. */
struct table_rows {
    const void *const *items;
    int count;
    int cursor; /* among these; -1: none */
    bool has_titles;
};

/* Each puts the rows of one table: see struct ui_table for what they are. */
void panel_refused_put(struct screen *s, const struct view *v, struct rect r,
                       const struct table_rows *rows);
void panel_partitions_put(struct screen *s, const struct view *v, struct rect r,
                          const struct table_rows *rows);
void panel_trackers_put(struct screen *s, const struct view *v, struct rect r,
                        const struct table_rows *rows);
void panel_orders_put(struct screen *s, const struct view *v, struct rect r,
                      const struct table_rows *rows);
void panel_services_put(struct screen *s, const struct view *v, struct rect r,
                        const struct table_rows *rows);

/* Puts the lines of the journal or of the log. Returns how many there are in sight. */
int panel_lines_put(struct screen *s, const struct view *v, struct rect r, bool is_log,
                    bool has_titles);

/* The columns that the name of a tracker takes at most. */
#define TRACKER_NAME_WIDTH 10
