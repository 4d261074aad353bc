#include "tracker/preflight/proposal.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/disk.h"
#include "base/shell_word.h"
#include "base/standard.h"
#include "base/url.h"
#include "config/key.h"

/* Returns the origin of the first setting of the section order in a file, or NULL. */
static const struct setting_origin *section_origin(const struct config *cfg)
{
    for (size_t i = 0; i < key_count; i++)
        if (strncmp(key_table[i].name, "order.", 6) == 0 && cfg->origins[i].kind == ORIGIN_FILE)
            return &cfg->origins[i];
    return NULL;
}

/* True if the output goes into that file. */
static bool is_written_to(const char *path)
{
    struct stat output;

    return fstat(STDOUT_FILENO, &output) == 0 && disk_is_file_at(path, &output);
}

/* YAML allows a section only once. */
int proposal_check_output(const struct config *cfg, struct err *e)
{
    const struct setting_origin *section = section_origin(cfg);

    if (section && is_written_to(section->name))
        return err_set(e, ERR_RUNTIME, "%s: it already has a section named order; remove it first",
                       setting_origin_words(*section).text);
    return 0;
}

static void say_how_to_use(struct order_source source)
{
    LOCAL_STRBUF input = {0};

    if (source.file) {
        strbuf_adds(&input, " --input ");
        shell_word_add(&input, source.file);
    }
    fprintf(stderr, "tracker: to use it: %s --detect%s >>config.yaml\n", program_invocation_name,
            strbuf_text(&input));
}

int proposal_print(const struct config *cfg, struct order_detect *detect,
                   struct other_events *sample, struct order_source source, struct err *e)
{
    const struct setting_origin *section = section_origin(cfg);
    LOCAL_STRBUF yaml = {0}, places = {0}, masked_url = {0};
    struct schema_settings schemas = {cfg->order.registry_url, cfg->order.registry_ca_file,
                                      cfg->order.descriptor_file, cfg->order.message_type};
    enum order_detect_result result;
    struct stat output;
    bool is_file = fstat(STDOUT_FILENO, &output) == 0 && S_ISREG(output.st_mode);
    int rc;

    source.shows_examples = isatty(STDOUT_FILENO);
    if (*schemas.registry_url && !is_file) { /* a settings file needs the whole URL */
        url_mask(&masked_url, schemas.registry_url);
        schemas.registry_url = masked_url.data;
    }
    if (is_file && output.st_size > 0)
        strbuf_addc(&yaml, '\n'); /* its last line may lack its own */
    if (!order_detect_prefer_id(detect, cfg->order.paths[ORDER_PATH_ID]))
        fputs("tracker: order.id_path is not kept, because many records lack that field\n", stderr);
    result = order_detect_report(detect, sample, source, &schemas, &yaml, &places);
    rc = standard_print(&yaml, e) < 0 ? -1 : result == ORDER_DETECT_NOTHING;
    if (rc == 0 && result == ORDER_DETECT_NO_ID)
        return err_set(e, ERR_RUNTIME, "%s%s: %s", source.topic ? "topic " : "",
                       source.topic ? source.topic : source.file, places.data);
    if (result == ORDER_DETECT_PROPOSAL && section)
        fprintf(stderr, "tracker: %s: it already has a section named order; replace it\n",
                setting_origin_words(*section).text);
    else if (result == ORDER_DETECT_PROPOSAL && isatty(STDOUT_FILENO))
        say_how_to_use(source);
    return rc;
}
