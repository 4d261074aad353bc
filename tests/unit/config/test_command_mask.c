/* What --print-config shows of a command. */

#include "base/url.h"
#include "config/command_mask.h"
#include "support/test.h"

#define M SECRET_MASK

TEST(assignments_and_the_secrets_of_urls_are_masked)
{
    static const char *const cases[][2] = {
        {"python3 handler.py --fast | tee a.log", NULL},
        {"${HOME}/bin/handler-x7Kq92LmZ", NULL},
        {"A=$B C=\"${D}\" E= ./handler", NULL},
        {"PASSWORD=pw ./handler", "PASSWORD=" M " ./handler"},
        {"export A='a b' B=\"a\\\" b\"; C=a\\ b h", "export A=" M " B=" M "; C=" M " h"},
        {"A=$(echo (a) b)c B=`echo a` h", "A=" M " B=" M " h"},
        {"A=${B:-pw} h --password=pw", "A=" M " h --password=" M},
        {"docker run -e 'A=a b' image", "docker run -e 'A=" M " image"},
        {"cd /srv\nA=pw exec h", "cd /srv\nA=" M " exec h"},
        {"h postgres://me:pw@db/shop", "h postgres://" M "@db/shop"},
        {"h me:pw@db:5432/x 'me:pw@tcp(db)/x?a=b'", "h " M "@db:5432/x " M "@tcp(db)/x?a=" M},
        {"h --db 'me:cHc=@tcp(db)/x' me:p=w@db me:p@w=1@db", "h --db " M " " M " " M},
        {"URL=https://me:pw@h/ h", "URL=" M " h"},
        {"curl 'https://h/?q=a b;c&key=K' -s", "curl 'https://h/?q=" M "&key=" M "' -s"},
        {"curl http://h/?a=1&key=K", "curl http://h/?a=" M "&key=" M},
        {"curl http://me:\"a b\"@h/in -s", "curl " M " -s"},
        {"curl http://me:$(cat pw)42@h/in -s", "curl " M " -s"},
        {"sh -c 'curl http://h/in && A=pw h'", "sh -c 'curl " M "'"},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        LOCAL_STRBUF shown = {0};

        command_mask(&shown, cases[i][0]);
        assert_string_equal(strbuf_text(&shown), cases[i][1] ? cases[i][1] : cases[i][0]);
    }
}
