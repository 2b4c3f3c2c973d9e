#include "replay/analyses/explain/plans/loop_progress.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using Compared = std::vector<double>;

/// Empty if the numbers are not known.
Task<Compared> comparedAt(Inquest& inquest, RankId rank, const seek::Mark& moment) {
    constexpr int kMostSearches = 5;
    Trail trail = co_await trailOf(inquest, instructionAt(rank, moment));
    Compared compared = trail.chain.answer.computation.compared;
    // A sum of flags counts the ranks that go on, and does not tell how far they are from their end.
    const auto isFlag = [&] {
        const QVector<OriginChoice> values = trail.values();
        return trail.end().kind == seek::Link::Kind::Received ||
               (values.size() == 1 && values.first().scalar.kind != u"real");
    };
    const bool testsForZero = compared.size() == 2 && (compared[1] == 0 || seek::isTestOfFlag(compared));
    for (int count = 0; testsForZero && count < kMostSearches && isFlag() && trail.suspect(); ++count) {
        co_await extendFurther(inquest, trail, 1);
        if (const Compared& deeper = trail.chain.answer.computation.compared;
            trail.end().kind != seek::Link::Kind::Received && !deeper.empty()) {
            co_return deeper;
        }
    }
    co_return compared;
}

double gapOf(const Compared& compared) {
    return std::abs(compared[0] - compared[1]);
}

QString pairText(const Compared& compared) {
    return u"%1 with %2"_s.arg(compared[0], 0, 'g', 10).arg(compared[1], 0, 'g', 10);
}

} // namespace

Task<LoopProgress> progressOf(Inquest& inquest, RankId rank, experiment::LoopExit exit) {
    using Kind = LoopProgress::Kind;
    constexpr double kLeastShare = 1e-10; // of the remaining way, in up to some thousand iterations
    exit.latest.insert(exit.latest.begin(), exit.first.moment);
    std::vector<Compared> visits;
    for (const seek::Mark& moment : exit.latest) {
        const Compared compared = co_await comparedAt(inquest, rank, moment);
        if (compared.size() != 2) {
            co_return LoopProgress{};
        }
        visits.push_back(compared);
    }
    const Compared& first = visits.front();
    const Compared& last = visits.back();
    if (std::isnan(gapOf(last))) {
        co_return LoopProgress{Kind::NotANumber, u"compares "_s + pairText(last)};
    }
    if (visits.size() < 2) {
        co_return LoopProgress{};
    }
    if (std::ranges::count(visits, first) == std::ssize(visits)) {
        co_return LoopProgress{Kind::Stands, u"compares %1 in each examined iteration"_s.arg(pairText(last))};
    }
    const bool approaches = gapOf(first) - gapOf(last) > kLeastShare * gapOf(last) &&
                            std::ranges::adjacent_find(visits, std::less_equal(), gapOf) == visits.end();
    co_return LoopProgress{approaches ? Kind::Approaches : Kind::Wanders,
                           u"compares %1, and later %2"_s.arg(pairText(first), pairText(last))};
}

} // namespace stopline::replay
