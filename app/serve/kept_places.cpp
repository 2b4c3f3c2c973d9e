#include "app/serve/kept_places.h"

#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/operations.h"

namespace stopline::app {

using namespace replay;

KeptPlaces::KeptPlaces(UsesAll session)
    : m_commands(session.history().entries().size()), m_shown(session.ranks().shownRank()) {
    for (const RankId rank : allRanks(session)) {
        m_frames[rank] = session.inspector().selectedFrame(rank);
    }
}

Task<> KeptPlaces::restore(Context& c) const {
    const UsesAll session = c.session;
    // In a served window, the user's own commands can lie in between.
    const auto endsWithOwnMove = [&] {
        return session.history().entries().last().verb == Verb::Origin ||
               (historyOf(c) != nullptr && historyOf(c)->endsWithSpanMove());
    };
    while (session.history().entries().size() > m_commands && endsWithOwnMove()) {
        const OperationWatch undoing(c);
        c.tracker().expectOperation();
        session.travel().undo();
        co_await c.until([&] { return undoing.finished(); });
        if (undoing.failed()) {
            c.warn(QStringLiteral("warning: The ranks have not returned to their places: ") +
                   undoing.result().error().text);
            break;
        }
    }
    const auto idOf = [](const std::optional<mi::Frame>& frame) {
        return frame ? FrameId(*frame) : FrameId();
    };
    for (const auto& [rank, frame] : m_frames) {
        if (session.ranks().rank(rank).phase == RankPhase::Stopped &&
            idOf(session.inspector().selectedFrame(rank)) != idOf(frame)) {
            session.inspector().selectFrame(rank, frame);
        }
    }
    if (session.ranks().shownRank() != m_shown) {
        session.ranks().setShownRank(m_shown);
    }
    co_return Unit{};
}

} // namespace stopline::app
