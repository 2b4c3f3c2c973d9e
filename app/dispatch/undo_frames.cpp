#include "app/dispatch/undo_frames.h"

#include "app/dispatch/rank_lists.h"

#include <algorithm>

namespace stopline::app {

using namespace replay;

void UndoFrames::note(UsesAll session) {
    std::map<RankId, mi::Frame>& selected = m_frames[session.history().entries().size()];
    selected.clear();
    for (const RankId rank : allRanks(session)) {
        if (const std::optional<mi::Frame> frame = session.inspector().selectedFrame(rank)) {
            selected.emplace(rank, *frame);
        }
    }
}

Task<> UndoFrames::restore(Context& c) const {
    const auto found = m_frames.find(c.session.history().entries().size());
    if (found == m_frames.end()) {
        co_return Unit{};
    }
    const std::map<RankId, mi::Frame> selected = found->second;
    for (const auto& one : selected) {
        if (c.session.ranks().rank(one.first).phase != RankPhase::Stopped) {
            continue;
        }
        const Result<QVector<mi::Frame>> stack =
            co_await attempt(c.ask(c.session.inspector().stack(one.first)));
        const QVector<mi::Frame> frames = stack ? stack.value() : QVector<mi::Frame>();
        const auto frame = std::ranges::find_if(frames, [&one](const mi::Frame& other) {
            return other.function == one.second.function && other.line == one.second.line;
        });
        if (frame != frames.end()) {
            c.session.inspector().selectFrame(one.first, *frame);
        }
    }
    co_return Unit{};
}

} // namespace stopline::app
