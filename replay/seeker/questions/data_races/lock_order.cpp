#include "replay/seeker/questions/data_races/lock_order.h"

#include <utility>

namespace stopline::races {

namespace {

Address objectOf(const OpenCall& call) {
    return call.function.a != 0 ? call.record.words[call.function.a] : call.function.b;
}

Address readersOf(Address lock) {
    return lock + 1;
}

} // namespace

void LockOrder::acquire(Strand& strand, Address object) {
    strand.mayOwnMemory = strand.mayOwnMemory || !strand.isInSection();
    if (const auto found = m_clocks.find(object); found != m_clocks.end()) {
        m_strands.acquire(strand, found->second);
    }
}

void LockOrder::onCall(const Thread& thread, OpenCall& call) {
    const Address object = objectOf(call);
    switch (call.function.meaning) {
    case Meaning::MpiCall: // messages can order the threads of one rank
    case Meaning::Unlock:
    case Meaning::Wait:
        return release(thread.strand(), object);
    case Meaning::UnlockEither:
        return release(thread.strand(),
                       std::exchange(m_isWriteLocked[object], false) ? object : readersOf(object));
    case Meaning::ThreadBarrier:
        call.awaited = {m_barriers.try_emplace(object, std::make_shared<VectorClock>()).first->second};
        return Strands::release(thread.strand(), *call.awaited.front());
    default:
        return;
    }
}

void LockOrder::onReturn(const Thread& thread, const OpenCall& call, std::uint64_t result) {
    const Address object = objectOf(call);
    const bool isZero = std::uint32_t(result) == 0;
    switch (call.function.meaning) {
    case Meaning::MpiCall:
    case Meaning::Lock:
    case Meaning::Wait:
        return acquire(thread.strand(), object);
    case Meaning::LockIfZero:
    case Meaning::ReadLock:
    case Meaning::LockIfTrue:
        if (isZero != (call.function.meaning == Meaning::LockIfTrue)) {
            acquire(thread.strand(), object);
        }
        return;
    case Meaning::WriteLock:
        if (isZero) {
            m_isWriteLocked[object] = true;
            acquire(thread.strand(), object);
            acquire(thread.strand(), readersOf(object));
        }
        return;
    case Meaning::ThreadBarrier:
        if (const auto open = m_barriers.find(object);
            open != m_barriers.end() && open->second == call.awaited.front()) {
            m_barriers.erase(open);
        }
        return;
    default:
        return;
    }
}

} // namespace stopline::races
