#include "replay/analyses/explain/answer/presentation.h"

#include <gtest/gtest.h>

namespace stopline::explain {

using namespace Qt::StringLiterals;

TEST(GradualText, ShowsEachFactOnceWhenItIsFound) {
    const auto joined = [](const QStringList& lines) { return lines.join(u'|').toStdString(); };
    GradualText text;
    Explanation answer;
    answer.facts.push_back({.kind = Fact::Kind::Nan, .text = u"One."_s, .commands = {u"first-nan"_s}});
    EXPECT_EQ(joined(text.facts(&answer)), "");
    answer.kind = Symptom::Number;
    answer.symptom = u"Wrong."_s;
    EXPECT_EQ(joined(text.facts(&answer)), "Symptom: Wrong.|Fact: One.|    Shown by `first-nan`.");
    answer.facts.push_back({.kind = Fact::Kind::Nan, .text = u"Two."_s, .commands = {u"first-nan"_s}});
    EXPECT_EQ(joined(text.facts(&answer)), "Fact: Two.|    Shown by `first-nan`.");
    EXPECT_EQ(joined(text.rest(answer)), "No cause found.");
}

} // namespace stopline::explain
