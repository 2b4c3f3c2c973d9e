#include "replay/seeker/questions/lines/write_walk.h"

namespace stopline::seek {

WriteWalk::WriteWalk(Probe& probe, const Window& window, std::vector<Trigger> watched)
    : m_probe(probe), m_end(window.to), m_watched(std::move(watched)), m_start(window.from.at) {
    restart(window.from, {});
}

void WriteWalk::restart(const Position& from, std::vector<Address> code) {
    m_walk.emplace(m_probe, from, m_end, Observed{std::move(code), m_watched});
}

void WriteWalk::continueUntilReturn(Address returnAddress) {
    if (!m_isInCall && m_latest && !m_latest->inCall && m_latest->threadPc == 0) {
        m_isInCall = true;
        m_return.reset();
        restart(m_latest->position, {returnAddress});
    }
}

// No store lies between a call's last one and its return. Without that hop, the marks do not grow.
Mark WriteWalk::withoutReturn(const Mark& moment) const {
    if (!m_return || m_return->calls != moment.calls || !m_return->leadsTo(moment)) {
        return moment;
    }
    Mark shorter = m_return->back(1);
    for (const Hop& hop : moment.after(*m_return)) {
        if (hop.trigger.kind != Trigger::Kind::Write) {
            return moment;
        }
        shorter = shorter.then(hop.trigger, hop.count);
    }
    return shorter;
}

std::optional<WriteWalk::Store> WriteWalk::next() {
    std::optional<Hit> hit = m_walk->next();
    for (; hit && hit->trigger.kind == Trigger::Kind::Code; hit = m_walk->next()) {
        Position position = hit->position;
        // The walk has counted the return from the call's first store.
        if (const Mark& last = m_latest->position.at;
            !m_latest->inCall && m_latest->threadPc == 0 && last.calls == position.at.calls) {
            m_return = position.at = last.then(hit->trigger);
        }
        m_isInCall = false;
        restart(position, {});
    }
    if (!hit) {
        return std::nullopt;
    }
    if (hit->position.at.calls != m_start.calls) {
        m_start = {hit->position.at.calls};
        m_counts.clear();
    }
    m_sawRivals = m_sawRivals || (!m_counts.empty() && hit->thread != m_latest->thread);
    Trigger shared = hit->trigger;
    shared.kind = Trigger::Kind::SharedWrite;
    const std::uint64_t ordinal = ++m_counts[shared.address];
    const bool isOwn = hit->threadPc == 0;
    if (isOwn) {
        hit->position.at = withoutReturn(hit->position.at);
    }
    m_latest = hit;
    return Store{.hit = *hit,
                 .moment = isOwn ? hit->position.at : m_start.then(shared, ordinal),
                 .continuesCall = m_isInCall && isOwn};
}

} // namespace stopline::seek
