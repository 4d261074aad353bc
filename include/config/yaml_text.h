#pragma once

#include <yaml.h>

#include "base/list.h"
#include "base/mem.h"
#include "base/strbuf.h"

/* libyaml, for reading the settings and for editing them. */

/* The parser borrows the text, which is UTF-8. Free it with yaml_parser_delete. */
static inline void yaml_text_begin(const struct strbuf *text, yaml_parser_t *parser)
{
    if (!yaml_parser_initialize(parser))
        mem_die();
    yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(parser, (const unsigned char *)strbuf_text(text), text->len);
}

/* True for an unquoted scalar that YAML reads as null. */
static inline bool yaml_text_is_null(const yaml_node_t *node)
{
    const char *text = (const char *)node->data.scalar.value;

    return node->type == YAML_SCALAR_NODE && node->data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
           (!*text || list_has("~, null, Null, NULL", text));
}
