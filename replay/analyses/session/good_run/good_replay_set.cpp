#include "replay/analyses/session/good_run/good_replay_set.h"

namespace stopline::replay {

Task<> GoodReplaySet::prepare() {
    Future<Result<OriginChain>> prepared;
    m_first.prepare(path(), RankId(0));
    m_first.whenReady(prepared.handler());
    const Result<OriginChain> ready = co_await prepared;
    co_await nextTurn();
    if (!ready) {
        m_first.close();
    }
    co_return Unit{};
}

Task<seek::Answer> GoodReplaySet::ask(RankId rank, seek::Query query) {
    // These sessions share the host, so each keeps only a few checkpoints.
    const GoodChain::SessionFactory frugal = [sessions = m_sessions] {
        constexpr quint64 kCheckpointBytes = 256 << 20;
        auto other = sessions();
        RewindSettings settings;
        settings.memoryBytes = kCheckpointBytes;
        other->job.setRewindSettings(settings);
        return other;
    };
    GoodChain& replay = rank == RankId(0) ? m_first : m_others.try_emplace(rank, frugal).first->second;
    return replay.require(path(), rank, std::move(query));
}

Task<bool> GoodReplaySet::changesNothing(compare::Difference difference, bool mayKeepOtherData) {
    const auto test = mayKeepOtherData ? isUnused : isHarmless;
    const QString recording = path();
    co_return co_await test(m_search, m_first, recording, difference);
}

Status GoodReplaySet::followBoth(const OriginChoice& own, const OriginChoice& theirs, const GoodRun& good) {
    if (theirs.rank == m_first.rank()) {
        m_companion.shareReplayOf(m_first);
    }
    return m_origin.startWithCounterpart(own, theirs, good);
}

} // namespace stopline::replay
