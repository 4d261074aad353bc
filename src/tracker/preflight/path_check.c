#include "tracker/preflight/path_check.h"

#include <string.h>

#include "config/suggest.h"

static const struct {
    const char *key, *wanted;
} about[ORDER_PATH_COUNT] = {
    [ORDER_PATH_ID] = {"id_path", "an id"},
    [ORDER_PATH_TIME] = {"time_path", "a time in a known format with a zone"},
    [ORDER_PATH_STATUS] = {"status_path", "a status"},
    [ORDER_PATH_CUSTOMER] = {"customer_path", "a customer"},
    [ORDER_PATH_TOTAL] = {"total_path", "a plain number"},
    [ORDER_PATH_CURRENCY] = {"currency_path", "a currency"},
    [ORDER_PATH_PART] = {"part_path", "an id"},
    [ORDER_PATH_NUMBER] = {"number_path", "a number"},
};

static void add_advice(const struct path_survey *survey, const struct order_format *format,
                       int path, struct strbuf *out)
{
    LOCAL_STRBUF asked = {0};
    struct suggestion s = {0};

    path_survey_spell(&format->paths[path], &asked);
    s.asked = strbuf_text(&asked);
    for (const char *p = strbuf_text(&survey->places); *p; p = strchr(p, '\n') + 1)
        suggest_consider_path(&s, p, strcspn(p, "\n"));
    if (path == ORDER_PATH_STATUS && survey->has_flag)
        strbuf_addf(out, "; they have true or false there, so write the path as flag:%s", s.asked);
    else if (survey->has_place[path])
        strbuf_adds(out, "; the value there has another type or format");
    else if (s.word)
        strbuf_addf(out, "; the most similar path in them is %.*s", (int)s.word_len, s.word);
}

void path_check_report(const struct path_survey *survey, const struct order_format *format,
                       const char *const paths[ORDER_PATH_COUNT], const char *section,
                       struct preflight_report *r)
{
    LOCAL_STRBUF id_key = {0};

    strbuf_addf(&id_key, "%s.id_path", section);
    if (path_survey_has_one_id(survey))
        preflight_say(r, PREFLIGHT_NOTE, "orders.path", id_key.data,
                      "all of the newest %zu records have the same id at %s, so they count as "
                      "events of one order, and wait for each other",
                      survey->objects, paths[ORDER_PATH_ID]);
    for (int path = 0; path < ORDER_PATH_COUNT; path++) {
        LOCAL_STRBUF key = {0}, advice = {0};

        if (!path_survey_is_unmatched(survey, format, (enum order_path)path))
            continue;
        strbuf_addf(&key, "%s.%s", section, about[path].key);
        add_advice(survey, format, path, &advice);
        preflight_say(r, PREFLIGHT_NOTE, "orders.path", key.data,
                      "none of the newest %zu records has %s at %s%s", survey->objects,
                      about[path].wanted, paths[path], strbuf_text(&advice));
    }
}
