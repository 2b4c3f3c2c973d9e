#include "app/verbs/state/race_check.h"

#include "app/dispatch/reply_trust.h"
#include "app/verbs/operations.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/api/trust.h"
#include "replay/protocol/verify_protocol.h"

#include <QScopeGuard>
#include <QSet>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The places at which verification has had no result. The user waits only once at each.
struct UnsettledPlaces : QObject {
    explicit UnsettledPlaces(const Dispatcher& dispatcher) {
        connect(dispatcher.session().events(), &SessionEvents::stopped, this, [this] { ranks.clear(); });
    }

    QSet<int> ranks;
};

QVector<RankId> ranksThatMayHaveRaced(const Context& c) {
    QVector<RankId> ranks;
    for (const RankId rank : allRanks(c.session)) {
        if (c.session.trust()->mayHaveRaced(rank)) {
            ranks << rank;
        }
    }
    return ranks;
}

Task<> awaitVerdicts(Context& c, QVector<RankId> ranks) {
    using namespace std::chrono_literals;
    const auto stop = qScopeGuard([&c] { c.session.searches().stopVerifying(); });
    std::vector<std::optional<Result<std::vector<verify::Verdict>>>> answers(std::size_t(ranks.size()));
    TaskGroup group;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        c.start(group, c.session.searches().verify(ranks[i], false), answers[std::size_t(i)]);
    }
    const Context::Condition allAnswered = [&answers] {
        return std::ranges::all_of(answers, [](const auto& one) { return one.has_value(); });
    };
    const std::chrono::milliseconds patience = c.options().interactive ? 2s : 20s;
    co_await c.untilAtMost(allAnswered, patience);
    co_return Unit{};
}

} // namespace

Task<> checkForRaces(Context& c) {
    if (c.session.trust() == nullptr) {
        co_return Unit{};
    }
    QSet<int>& known = c.dispatcher.state<UnsettledPlaces>().ranks;
    QVector<RankId> fresh = ranksThatMayHaveRaced(c);
    fresh.removeIf([&known](RankId rank) { return known.contains(rank.value()); });
    if (!fresh.isEmpty()) {
        co_await awaitVerdicts(c, fresh);
    }
    const QVector<RankId> unsettled = ranksThatMayHaveRaced(c);
    for (const RankId rank : unsettled) {
        known.insert(rank.value());
    }
    if (!unsettled.isEmpty()) {
        c.session.notices().say(
            Severity::Warning,
            u"The past of %1 was recomputed with threads and is not verified, so a data race can have changed its values."_s
                .arg(rankListText(unsettled)),
            u"`verify` compares it with the live run, or says why it cannot."_s);
    }
    // ReplyTrust warns of a verdict that has found a difference or a race.
    c.dispatcher.state<ValueAnswer>().context = &c;
    co_return Unit{};
}

} // namespace stopline::app
