#include "replay/analyses/comparison/differences/counterpart_comparison.h"

#include <gtest/gtest.h>

namespace stopline::parting {
namespace {

using namespace Qt::StringLiterals;
using Kind = seek::Link::Kind;

replay::OriginChain chainTo(Kind kind, const QString& value) {
    replay::OriginChain chain;
    chain.links.append({.location = {}, .value = value, .what = {}, .kind = kind});
    return chain;
}

TEST(CounterpartComparison, BlamesNothingIfAWriterIsUnknown) {
    const auto ask = [](parting::Run, RankId, const seek::Query&) {
        seek::Answer answer;
        answer.result = wire::Box::of(seek::ProgramFiles());
        return answer;
    };
    RunPair runs(
        ask, [](parting::Run, const std::string&, std::int64_t) { return std::nullopt; }, true);
    for (const auto& [bad, good, name] : {std::tuple(Kind::Unknown, Kind::Unknown, "bad"),
                                          {Kind::Unknown, Kind::Computed, "bad"},
                                          {Kind::Computed, Kind::Unknown, "good"}}) {
        const replay::OriginChain chain = CounterpartComparison(runs).compare(
            {chainTo(bad, u"0"_s), chainTo(good, u"0.5"_s)}, std::not_equal_to());
        EXPECT_EQ(chain.verdict ? chain.verdict->reason.toStdString() : "", "");
        EXPECT_EQ(chain.likelyChoice(), std::nullopt);
        EXPECT_EQ(chain.notes.join(u'\n').toStdString(),
                  std::string("the comparison ends here, because the writer is unknown in the ") + name +
                      " run");
    }
}

} // namespace
} // namespace stopline::parting
