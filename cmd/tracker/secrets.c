#include "secrets.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/list.h"
#include "config/reference.h"
#include "processors.h"
#include "tracker/format.h"

#define TLS_FILES "ssl.key.location, ssl.certificate.location, ssl.keystore.location"

static bool uses_tls(const struct config *cfg)
{
    LOCAL_STRBUF protocol = {0};

    config_named_property(cfg, "security.protocol", &protocol, NULL);
    return strcasestr(strbuf_text(&protocol), "ssl") != NULL;
}

static int check_property(const struct config *cfg, const struct config_property *p, struct err *e)
{
    LOCAL_STRBUF value = {0};

    if (reference_read_secret(p->value, &value, e) < 0)
        return -1;
    if (value.len == 0 || !list_has(TLS_FILES, p->name) || !uses_tls(cfg))
        return 0;
    return access(value.data, R_OK) == 0 ? 0 : err_set(e, ERR_USAGE, "%s", strerror(errno));
}

int secrets_check_kafka(const struct config *cfg, struct err *e)
{
    if (reference_has_read_pipe()) /* reading it again could block; secrets_check_all refuses */
        return 0;
    for (size_t i = 0; i < cfg->kafka.property_count; i++)
        if (check_property(cfg, &cfg->kafka.properties[i], e) < 0)
            return err_wrap(e, "%s", cfg->kafka.properties[i].name);
    return 0;
}

int secrets_check_all(const struct config *cfg, struct err *e)
{
    if (reference_has_read_pipe())
        return err_set(e, ERR_USAGE, "a secret came through a pipe");
    if (secrets_check_kafka(cfg, e) < 0 || processors_check_again(cfg, e) < 0)
        return -1;
    return format_check(cfg, e);
}
