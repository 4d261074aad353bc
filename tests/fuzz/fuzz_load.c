/* libFuzzer target: the readers of settings files and properties files. Corpus:
 * tests/fuzz/corpus/load; dictionary: load.dict.
 *
 * Each input must be accepted, or refused with one printable line. The settings of an accepted file
 * are printed as YAML, which must be accepted and give the same settings. */

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/strbuf.h"
#include "base/utf8.h"
#include "config/config.h"
#include "config/key.h"

#include "expect.h"
#include "memory_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void expect_one_printable_line(const struct err *e)
{
    EXPECT(e->kind == ERR_USAGE);
    EXPECT(e->text[0]);
    EXPECT(utf8_valid(e->text, strlen(e->text), NULL));
    for (const char *s = e->text; *s; s++)
        EXPECT((unsigned char)*s >= 0x20 && *s != 0x7f);
}

/* Appends all values, without their sources. Leaves out secrets, which are printed as a mask. */
static void add_values(const struct config *cfg, struct strbuf *out)
{
    for (size_t i = 0; i < key_count; i++) {
        if (!key_table[i].is_secret)
            key_format(&key_table[i], cfg, out);
        strbuf_addc(out, '\n');
    }
    for (size_t i = 0; i < cfg->kafka.property_count; i++)
        strbuf_addf(out, "%s\n", cfg->kafka.properties[i].name);
}

static void expect_reads_back(const struct config *cfg)
{
    struct strbuf printed = {0}, values = {0}, values_again = {0};
    struct config again;
    struct err e = {0};

    config_print(cfg, &printed);
    config_init(&again);
    if (load_file(&again, memory_file(printed.data, printed.len), &e) < 0) {
        fprintf(stderr, "%s\n%s", e.text, printed.data);
        abort();
    }
    add_values(cfg, &values);
    add_values(&again, &values_again);
    EXPECT(strcmp(strbuf_text(&values), strbuf_text(&values_again)) == 0);
    config_release(&again);
    strbuf_release(&printed);
    strbuf_release(&values);
    strbuf_release(&values_again);
}

static void check_file(int (*load)(struct config *, const char *, struct err *), const char *path)
{
    struct config cfg;
    struct err e = {0};

    config_init(&cfg);
    if (load(&cfg, path, &e) < 0)
        expect_one_printable_line(&e);
    else
        expect_reads_back(&cfg);
    config_release(&cfg);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check_file(load_file, memory_file(data, size));
    check_file(load_properties, memory_file(data, size));
    return 0;
}
