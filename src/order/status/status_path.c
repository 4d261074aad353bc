#include "order/status/status_path.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/blank.h"
#include "base/json_embedded.h"
#include "base/list.h"
#include "order/status/status_words.h"

bool status_path_is_plain(const char *setting)
{
    return !strchr(setting, ',') && !strstr(setting, STATUS_PATH_FLAG) &&
           !strstr(setting, STATUS_PATH_WHICH) && !strstr(setting, STATUS_PATH_CLASS);
}

static bool is_of_library(const char *name)
{
    static const char *const packages[] = {"[Ljava.",
                                           "java.",
                                           "javax.",
                                           "jakarta.json.",
                                           "kotlin.",
                                           "kotlinx.",
                                           "scala.",
                                           "groovy.",
                                           "com.fasterxml.jackson.",
                                           "tools.jackson.",
                                           "com.google.gson.",
                                           "com.google.protobuf.",
                                           "com.google.common.",
                                           "org.json.",
                                           "org.bson.",
                                           "org.apache.avro.",
                                           "org.apache.kafka.",
                                           "org.springframework.",
                                           "io.vertx.core.",
                                           "System.Collections.",
                                           "System.Dynamic.",
                                           "System.Text.",
                                           "Newtonsoft.Json."};

    for (size_t i = 0; i < sizeof(packages) / sizeof(packages[0]); i++)
        if (strncmp(name, packages[i], strlen(packages[i])) == 0)
            return true;
    return false;
}

bool status_path_is_generic_class(const char *name, size_t len)
{
    static const char classes[] = "String, string, str, Object, object, Byte, byte, bytes, "
                                  "ByteArray, ByteBuffer, Map, HashMap, "
                                  "LinkedHashMap, TreeMap, Hashtable, Dictionary, dict, List, "
                                  "ArrayList, JsonNode, ObjectNode, "
                                  "ArrayNode, JsonObject, JSONObject, JsonElement, JsonDocument, "
                                  "JObject, JToken, ExpandoObject, "
                                  "GenericRecord, GenericMessage";
    char text[STATUS_SIZE];
    const char *begin;

    snprintf(text, sizeof(text), "%.*s", (int)MIN(len, sizeof(text)), name);
    if (is_of_library(text) || strcmp(text, "[B") == 0) /* that is byte[] in Java */
        return true;
    text[strcspn(text, "[<`,")] = '\0'; /* the parameters of the class, or its assembly in .NET */
    begin = text + strlen(text);
    while (begin > text && !strchr(".:", begin[-1]))
        begin--;
    return list_has(classes, begin);
}

static const struct json_node *find(const char *text, const struct json_node *root,
                                    struct arena *arena)
{
    struct json_path path;

    return json_path_parse(&path, text) ? json_embedded_find(root, &path, arena) : NULL;
}

/* Returns NULL for an element of an array, which has no name. */
static const char *name_of(const char *before, const struct json_node *n, struct arena *arena)
{
    char *text;

    if (n->name_len == 0)
        return NULL;
    text = arena_alloc(arena, strlen(before) + n->name_len + 1);
    *(char *)mempcpy(stpcpy(text, before), n->name, n->name_len) = '\0';
    return text;
}

/* A header has true as a text, and a column of MySQL has 1. */
static const char *read_flag(const char *path, const struct json_node *root, struct arena *arena)
{
    const struct json_node *n = find(path, root, arena);
    const char *value = n ? arena_strndup(arena, n->text, n->text_len) : NULL;

    if (!value)
        return NULL;
    if (list_has("true, True, TRUE, 1", value))
        return name_of("", n, arena);
    return list_has("false, False, FALSE, 0", value) ? name_of("not ", n, arena) : NULL;
}

static const char *read_which(char *paths, const struct json_node *root, struct arena *arena)
{
    for (const char *path; (path = strsep(&paths, "|"));) {
        const struct json_node *n = find(path, root, arena);

        if (n && n->kind != JSON_NULL)
            return name_of("", n, arena);
    }
    return NULL;
}

static const char *read_class(const char *path, const struct json_node *root, struct arena *arena)
{
    const struct json_node *n = find(path, root, arena);

    if (!n || n->kind != JSON_STRING || n->text_len == 0)
        return NULL;
    if (status_path_is_generic_class(n->text, n->text_len))
        return NULL;
    return arena_strndup(arena, n->text, n->text_len);
}

/* A member that is really called "flag:x" comes first. */
static const char *read_one(char *text, const struct json_node *root, struct arena *arena)
{
    const struct json_node *n = find(text, root, arena);

    if (n && (n->kind == JSON_STRING || n->kind == JSON_NUMBER) && n->text_len > 0)
        return arena_strndup(arena, n->text, n->text_len);
    text += blank_at_start(text, strlen(text));
    if (strncmp(text, STATUS_PATH_FLAG, strlen(STATUS_PATH_FLAG)) == 0)
        return read_flag(text + strlen(STATUS_PATH_FLAG), root, arena);
    if (strncmp(text, STATUS_PATH_WHICH, strlen(STATUS_PATH_WHICH)) == 0)
        return read_which(text + strlen(STATUS_PATH_WHICH), root, arena);
    if (strncmp(text, STATUS_PATH_CLASS, strlen(STATUS_PATH_CLASS)) == 0)
        return read_class(text + strlen(STATUS_PATH_CLASS), root, arena);
    return NULL;
}

/* A status such as "unfulfilled" only counts if there is no other. */
const char *status_path_read(const char *setting, const struct json_node *root, struct arena *arena)
{
    char *rest = arena_strdup(arena, setting);
    const char *found = NULL;

    for (char *text; (text = strsep(&rest, ","));) {
        const char *status = read_one(text, root, arena);

        if (status && !status_is_not_yet(status, strlen(status)))
            return status;
        found = status ? status : found;
    }
    return found;
}
