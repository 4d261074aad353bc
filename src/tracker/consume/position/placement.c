/* The start is chosen in two steps: judge says whether Kafka has replaced the log, and then
 * start_in_new_log or start_in_same_log finds the offset. In each step, the first case that applies
 * decides. tests/unit/tracker/consume/position/test_placement.c uses the same numbers.
 *
 * For example, after a kill -9 the journal ends at 120, the commit is 100, and the partition has
 * the offsets 0 to 149. That is case 1 and then case 18, so the tracker starts at 120. */

#include "tracker/consume/position/placement.h"

#include <sys/param.h>

/* ---- is it the log that was journaled? ---- */

/* Usually the group's offsets have expired, or the cluster was set up again with the same id. */
static bool has_lost_a_commit(const struct placement_facts *k)
{
    return k->journal.committed >= 0 && k->kafka->committed < 0 && k->journal.next > k->kafka->low;
}

static bool is_short(const struct placement_facts *k)
{
    return k->wanted > k->kafka->high;
}

static bool is_beyond_doubt(const struct placement_facts *k)
{
    return (k->wanted < 0 && !k->seen->has_last) ||
           !(k->seen->is_doubtful || is_short(k) || has_lost_a_commit(k) ||
             (k->kafka->doubt && k->last.offset >= k->kafka->low));
}

static bool is_confirmed(const struct placement_facts *k)
{
    return k->now_ms - k->seen->since_ms >= PLACEMENT_CONFIRM_MS;
}

static bool was_short(const struct placement_facts *k)
{
    return k->seen->lowest_high < k->wanted || k->kafka->doubt == DOUBT_REFUSED;
}

/* True if all records in Kafka are newer than the last journaled one, although retention should not
 * have deleted that one. If they begin after its offset, compaction may have. Timestamps may be out
 * of order, so this needs another sign. */
static bool is_all_newer(const struct placement_facts *k)
{
    const struct record_mark *first = &k->kafka->first;

    return k->last.timestamp_ms >= 0 && k->last.offset >= k->kafka->low && first->offset >= 0 &&
           first->offset <= k->last.offset && first->timestamp_ms > k->last.timestamp_ms &&
           (has_lost_a_commit(k) || was_short(k));
}

/* The position of a commit can go back when its text has no room for all deferred records, or
 * when it was STORED BY 0.9.0. Nobody has reset such a commit. */
static bool is_commit_of_our_run(const struct placement_facts *k)
{
    return k->defers && k->journal.run && k->kafka->commit.run == k->journal.run;
}

/* Such a commit is below the last one that we know: somebody has reset it, or a tracker has
 * replaced the old one and was interrupted. Any other may be a commit for the old log. */
static bool has_new_commit(const struct placement_facts *k, int64_t end)
{
    int64_t committed = k->kafka->committed;

    if (is_commit_of_our_run(k))
        return false;
    return committed >= k->kafka->low && committed <= end && committed < k->journal.committed;
}

/* A log that ends before the last journaled record has nothing new to read while it does not grow:
 * the decision can wait until a record comes, from the true leader or after the truncation. */
static bool is_short_and_new(const struct placement_facts *k)
{
    const struct placement *seen = k->seen;
    bool has_grown =
        seen->grown_since_ms >= 0 && k->now_ms - seen->grown_since_ms >= PLACEMENT_CONFIRM_MS;

    return is_short(k) && is_confirmed(k) &&
           (k->last.timestamp_ms < 0 || k->kafka->has_newer || has_grown || k->is_drain ||
            has_new_commit(k, seen->lowest_high));
}

/* The log may have been too short when it was searched, and have grown since. */
static bool is_uncertain(const struct placement_facts *k)
{
    bool is_outdated = k->kafka->at.offset >= 0 && k->kafka->at.offset < k->last.offset;

    return is_outdated || (was_short(k) && !is_confirmed(k));
}

/* The log has grown after it was searched for newer records, before the one at `at` was read. */
static bool is_search_too_early(const struct placement_facts *k)
{
    return k->kafka->newer < 0 && k->kafka->at.offset >= k->kafka->readable_end &&
           k->last.timestamp_ms >= 0 && k->kafka->at.timestamp_ms > k->last.timestamp_ms;
}

enum which_log {
    ASK_AGAIN,
    SAME_LOG,
    NEW_LOG, /* recreated or truncated */
};

/* These warning signs raise a doubt, which lasts until the start is decided:
 *
 *   - The log is too short: it ends before the journal's end or before the commit.
 *   - The commit has disappeared, and the journal ends after the log's first offset. Kafka deletes
 *     the commits of a topic together with the topic.
 *   - The broker has refused our offset as out of range, the topic was missing, or same_log.c has
 *     found another record. This does not count if retention has deleted the last journaled record.
 *
 * The source then checks the log. It fetches the first record, fetches whatever is now at the
 * offset of the last journaled record, and searches for newer records by their timestamps.
 *
 *   1  same   There is no warning sign, or the partition has neither a journal line nor a commit.
 *   2  ask    The check has not finished, or records that arrived during it make it unreliable.
 *   3  new    After 20 seconds the log is still too short, and there is a reason to stop waiting,
 *             such as newer records. The wait rules out a stale answer from a broker that is cut
 *             off from its cluster, since that broker would no longer answer by then.
 *   4  ask    The log is too short, but the broker's answer may be outdated.
 *   5  same   The last journaled record is still at its offset.
 *   6  new    Another record is at that offset. Or the log has only newer records, although
 *             retention should not have deleted the last journaled one.
 *   7  ask    The log was too short or our offset was refused, and the doubt is not yet 20 seconds
 *             old: either of the broker's two answers may be outdated. Or the check has found only
 *             a record before the last journaled one.
 *   8  new    The log was too short, our offset was refused or the commit has disappeared, and the
 *             last journaled record has no timestamp to compare with. Repeating records is safer
 *             than skipping them.
 *   9  same   Otherwise, compaction has removed the last journaled record.
 *
 * This can miss new records that have old timestamps, and a replacement within a few seconds of a
 * takeover. */
static enum which_log judge(const struct placement_facts *k)
{
    bool holds_a_record_there =
        record_mark_is_known(&k->last) && k->kafka->at.offset == k->last.offset;

    if (is_beyond_doubt(k)) /* 1 */
        return SAME_LOG;
    /* 2: only the readable end is known, and an open transaction lowers it. */
    if (!k->kafka->is_checked || is_search_too_early(k))
        return ASK_AGAIN;
    if (is_short_and_new(k)) /* 3 */
        return NEW_LOG;
    if (is_short(k)) /* 4 */
        return ASK_AGAIN;
    if (holds_a_record_there && record_mark_is_same(&k->kafka->at, &k->last)) /* 5 */
        return SAME_LOG;
    if (holds_a_record_there || is_all_newer(k)) /* 6 */
        return NEW_LOG;
    if (is_uncertain(k)) /* 7 */
        return ASK_AGAIN;
    if (k->last.timestamp_ms < 0 && (was_short(k) || has_lost_a_commit(k))) /* 8 */
        return NEW_LOG;
    return SAME_LOG; /* 9 */
}

/* ---- the start in a new log ---- */

/* Returns the offset up to which the old log remains, or -1 if nothing does. There the records
 * begin that are newer than the last journaled one. If it has none, it is the lowest end seen: too
 * low when a broker has just come back, but then the partition is only read again. */
static int64_t cut_of(const struct placement_facts *k)
{
    bool was_short = is_short(k) || k->seen->lowest_high < k->journal.next;
    int64_t end = was_short ? k->seen->lowest_high : -1;

    if (k->last.timestamp_ms < 0 || is_all_newer(k) || has_lost_a_commit(k))
        return -1;
    if (k->kafka->newer >= 0)
        end = k->kafka->newer;
    return end > k->kafka->low ? end : -1;
}

/* Each of these cases writes a journal.replay line:
 *
 *   10  Somebody has reset the group's offset: the commit is below the one that this tracker last
 *       saw, and lies within the log, but not beyond a cut. The start is the commit.
 *   11  The log was truncated, so some old records remain. The start is the first record that is
 *       newer than the last journaled one, with a margin of one second for unordered timestamps.
 *       Without such a record, it is where the log was truncated.
 *   12  After any other replacement, the start is the first offset. That is also so after a
 *       truncation if the commit has disappeared, or the last journaled record has no timestamp. */
static struct start start_in_new_log(const struct placement_facts *k)
{
    int64_t cut = cut_of(k);
    struct start s = {
        .kind = START_RECREATED, .offset = k->kafka->low, .to = MAX(k->wanted, k->last.offset + 1)};

    if (has_new_commit(k, cut >= 0 ? cut : k->kafka->high)) /* 10 */
        s.offset = k->kafka->committed;
    else if (cut >= 0) /* 11; else 12 */
        s.offset = cut;
    if (cut >= 0)
        s.kind = START_CUT;
    s.from = s.offset;
    return s;
}

/* ---- the start in the log that was journaled ---- */

/* True if no other member was in the group since the partition was ours: after a crash its session
 * has ended, and we have joined again. */
static bool was_alone(const struct placement_facts *k)
{
    return k->kafka->generation - k->journal.generation <= 2;
}

bool placement_is_commit_unmoved(const struct placement_facts *f)
{
    const struct deferred_offset *oldest = deferred_set_next(&f->journal.deferred, NULL);

    return f->kafka->author == COMMIT_BY_OTHERS && oldest && oldest->offset == f->kafka->committed;
}

/* True if the group's offset was reset to a lower one, and journaled records can still be read from
 * `again` on. After a crash it may be lower, too: then a tracker has committed it, and it is the
 * last one that we know, or a later one. An old tracker writes no text: if one may have been there,
 * only an offset below the last known commit is a reset. */
static bool was_rewound(const struct placement_facts *k, int64_t again)
{
    const struct checkpoint_entry *j = &k->journal;
    bool is_below = j->generation > 0 ? was_alone(k) && again != j->committed : j->committed < 0;
    bool was_reset = k->kafka->author == COMMIT_BY_OTHERS && j->has_marks && is_below;

    if (is_commit_of_our_run(k) || placement_is_commit_unmoved(k))
        return false;
    return k->kafka->committed >= 0 && again < j->next && (again < j->committed || was_reset);
}

/* True if neither the commit nor the journal knows which records from `again` on are deferred. */
static bool lacks_deferred(const struct placement_facts *k, int64_t again)
{
    const struct checkpoint_entry *j = &k->journal;

    return k->defers && k->kafka->committed >= 0 && again < MIN(j->known_from, j->next);
}

/* Returns the kind of start if the group's commit skips offsets that no other tracker has
 * processed. A commit without a text may be that of an old tracker, if one wrote our state file.
 * Our own one without a record before it is where the partition began. */
static enum start_kind skip_of(const struct placement_facts *k)
{
    const struct checkpoint_entry *j = &k->journal;
    bool is_of_others = j->next < 0 && (j->rewind_end >= 0 || j->other_next > 0);

    if (k->kafka->committed <= MAX(j->next, j->committed) || is_of_others)
        return START_NORMAL;
    if (k->kafka->author == COMMIT_BY_US && k->kafka->commit.last.offset >= MAX(j->next, 0))
        return START_SET_BACK;
    if (k->kafka->author == COMMIT_BY_OTHERS && (j->has_marks || j->run) &&
        (j->next >= 0 || j->committed >= 0 ||
         (j->has_siblings && k->kafka->committed > k->kafka->low)))
        return START_SKIPPED;
    return START_NORMAL;
}

/* Cases 14 and 15 write a journal.gap line, and cases 13, 16 and 17 a journal.replay line:
 *
 *   13  Somebody has reset the commit below the journal's end. Or journal lines are missing, so it
 *       is unknown which records after the commit are deferred. The start is the commit.
 *   14  Another program has moved the commit past the journal's end, or the journal was restored
 *       from an older copy. The start is the commit.
 *   15  Retention has deleted unread records. The start is the first offset.
 *   16  The journal was written for another consumer group, and has offsets that this group has yet
 *       to read. The start is the commit.
 *   17  The journal was written for another cluster. The start is the commit.
 *   18  Normally, the start is the higher of the journal's end and the commit.
 *
 * If Kafka has deleted the record at the committed offset, cases 13 and 14 start at the first
 * offset instead. Without a commit or a journal line, cases 16 to 18 follow auto.offset.reset. */
static struct start start_in_same_log(const struct placement_facts *k)
{
    const struct checkpoint_entry *j = &k->journal;
    int64_t low = k->kafka->low;
    int64_t again = MAX(k->kafka->committed, low);
    int64_t offset = k->wanted >= 0 ? k->wanted : k->kafka->initial;
    /* The journal may have lines of another group or cluster: its readers must know that these are
     * not the offsets of the lines before. */
    bool has_no_line = offset >= 0 && j->next < 0;
    int64_t known = MAX(j->next, j->committed);
    enum start_kind skip = skip_of(k);

    /* 13; if another rewind is in progress, the higher end counts */
    if (was_rewound(k, again) || lacks_deferred(k, again))
        return (struct start){START_REWIND, again, again, MAX(j->next, j->rewind_end)};
    if (skip != START_NORMAL) /* 14 */
        return (struct start){skip, again, known >= 0 ? known : low, again};
    if (k->wanted >= 0 && k->wanted < low) /* 15 */
        return (struct start){START_GAP, low, k->wanted, low};
    if (has_no_line && offset < j->rewind_end) /* 16 */
        return (struct start){START_OTHER_GROUP, offset, offset, j->rewind_end};
    if (has_no_line && j->other_next > 0) /* 17 */
        return (struct start){START_OTHER_CLUSTER, offset, offset, j->other_next};
    return (struct start){.kind = START_NORMAL, .offset = offset}; /* 18 */
}

static bool is_in_new_log(enum start_kind kind)
{
    return kind == START_RECREATED || kind == START_CUT;
}

/* ---- the run ---- */

/* True if the position with `next` and `own` calls one of the `others` finished. */
static bool finishes_any(int64_t next, const struct deferred_set *own,
                         const struct deferred_set *others)
{
    DEFERRED_EACH (d, others)
        if (d->offset < next && !deferred_set_has(own, d->offset))
            return true;
    return false;
}

/* True if journal and commit are of different runs, and this one of them calls a record finished
 * that the other defers. inheritance.c keeps that record open. */
static bool is_contradicted(const struct placement_facts *k, uint64_t run)
{
    const struct commit_text *c = &k->kafka->commit;
    const struct checkpoint_entry *j = &k->journal;
    struct deferred_set committed = {0};
    bool is_so;

    if (!j->run || !c->run || c->run == j->run)
        return false;
    deferred_set_read(&committed, c->deferred,
                      c->deferred_len); /* commit_text_read has checked it */
    if (run == c->run)
        is_so = finishes_any(k->kafka->committed, &committed, &j->deferred);
    else
        is_so = finishes_any(j->next, &j->deferred, &committed);
    deferred_set_release(&committed);
    return is_so;
}

/* A reset or another log begins another run. Otherwise it is that of the tracker that came further.
 * But a run cannot reopen a record, since its other journals would finish that record again. Nor
 * does it go on after a foreign commit: the journal may have skipped to that offset before a crash,
 * and so before its state file had the new run. */
static uint64_t run_of(const struct placement_facts *k, enum start_kind kind, uint64_t new_run)
{
    bool is_new = kind == START_SKIPPED || kind == START_REWIND || is_in_new_log(kind);
    bool is_ahead = k->kafka->committed >= k->journal.next && k->kafka->commit.run;
    bool is_foreign = k->kafka->committed >= 0 && k->kafka->author == COMMIT_BY_OTHERS;
    uint64_t run = is_ahead ? k->kafka->commit.run : k->journal.run;

    if (!run && k->defers) /* the state file is lost */
        run = k->kafka->commit.run;
    if (is_new || !run)
        return new_run;
    return is_foreign || is_contradicted(k, run) ? run_branch(run, new_run) : run;
}

/* ---- the steps ---- */

static void note_end(struct placement *p, int64_t high, int64_t now_ms)
{
    if (!p->is_doubtful) {
        p->is_doubtful = true;
        p->since_ms = now_ms;
        p->lowest_high = high;
        p->grown_since_ms = -1;
    }
    if (high < p->lowest_high) {
        p->lowest_high = high;
        p->grown_since_ms = -1;
    }
    if (high > p->lowest_high && p->grown_since_ms < 0)
        p->grown_since_ms = now_ms;
}

struct record_mark placement_last(const struct placement *p, const struct checkpoint_entry *journal)
{
    return p->has_last ? p->last
                       : (struct record_mark){.offset = journal->next - 1,
                                              .timestamp_ms = journal->timestamp_ms,
                                              .hash = journal->hash};
}

enum placement_step placement_next(struct placement *p, const struct placement_facts *f)
{
    const struct assigned_partition *kafka = f->kafka;
    struct placement_facts k = *f;
    enum which_log which;

    /* Another tracker has come further, perhaps in a log that our journal does not know. */
    if (!p->has_last && kafka->author != COMMIT_BY_OTHERS && kafka->committed >= f->journal.next &&
        record_mark_is_known(&kafka->commit.last)) {
        p->last = kafka->commit.last;
        p->has_last = true;
    }
    k.seen = p;
    k.last = placement_last(p, &f->journal);
    k.wanted = MAX(f->journal.next, kafka->committed);

    if (kafka->high < 0)
        return PLACEMENT_WAIT;
    if (p->is_decided && kafka->is_checked && kafka->high < p->start.offset)
        *p = (struct placement){.has_last = p->has_last, .last = p->last}; /* truncated again */
    if (!p->is_decided) {
        if (!is_beyond_doubt(&k) && kafka->is_checked)
            note_end(p, kafka->high, f->now_ms);
        which = judge(&k);
        if (which == ASK_AGAIN)
            return PLACEMENT_ASK;
        p->start = which == SAME_LOG ? start_in_same_log(&k) : start_in_new_log(&k);
        p->run = run_of(&k, p->start.kind, f->new_run);
        p->is_decided = true;
    }
    /* The new log will reach a commit of the old one. Who starts then would skip what is before. */
    return is_in_new_log(p->start.kind) && kafka->committed > p->start.offset
               ? PLACEMENT_REPLACE_COMMIT
               : PLACEMENT_START;
}
