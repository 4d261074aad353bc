#include "base/fold.h"

#include <string.h>

#include "support/test.h"

TEST(a_text_loses_its_case_its_accents_and_its_signs)
{
    static const char *const cases[][3] = {
        {" Zoë  O’Brien-Weiß! ", "zoe obrien weiss", "zoeobrienweiss"},
        {"Mu\u0308ller", "muller", "muller"},
        {"NGUYỄN Ștefan Łukasz", "nguyen stefan lukasz", "nguyenstefanlukasz"},
        {"İpek Yıldız", "ipek yildiz", "ipekyildiz"},
        {"Νίκος", "νικοσ", "νικοσ"},
        {"山田\u3000太郎", "山田 太郎", "山田太郎"},
        {"ｽｽﾞｷ･ｼｭﾝﾍﾟｲ", "スズキ シュンペイ", "スズキシュンペイ"},
        {"ごとう こ\u3099とう ウ\u3099", "ゴトウ ゴトウ ヴ", "ゴトウゴトウヴ"},
        {"\u1100\u1175\u11b7 \u1109\u116e\u1112\u1174", "김 수희", "김수희"},
        {"SO\u20110100/\uff10\uff17", "so 0100 07", "so10007"},
        {"أَحْمـد إيمان", "احمد ايمان", "احمدايمان"},
        {"علی کریمی", "علي كريمي", "عليكريمي"},
        {"٠٥٩ ۰۵۹", "059 059", "59059"},
        {"0 0", "0 0", "0"},
        {"a\xff\x01z\xc3", "a z", "az"},
        {"%*_", "", ""},
    };
    struct folded words, compact;

    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        fold(&words, cases[i][0], strlen(cases[i][0]));
        fold_compact(&compact, &words);
        assert_string_equal(words.text, cases[i][1]);
        assert_string_equal(compact.text, cases[i][2]);
    }
}
