#include "replay/seeker/questions/experiment/free_replay.h"

#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::experiment {

bool runWithin(seek::Inquiry& inquiry, Clock::duration time, const std::function<void()>& work) {
    struct Late : std::exception {};
    struct Restorer {
        seek::Inquiry& inquiry;
        std::function<void()> tick;
        ~Restorer() { inquiry.tick = std::move(tick); }
    } const outer{inquiry, inquiry.tick};
    inquiry.tick = [&outer, deadline = Clock::now() + time] {
        outer.tick();
        if (Clock::now() > deadline) {
            throw Late();
        }
    };
    try {
        work();
        return true;
    } catch (const Late&) {
        return false;
    }
}

FreeReplay::FreeReplay(const Setup& setup, const seek::Mark& moment)
    : m_setup(setup), m_probe(setup.search.replays().reach(moment)) {
    // As after an assignment of the user, a difference must not mark the live rank as unrepeatable.
    m_probe->replay().nearAssignment = 1;
    m_probe->replay().ignoresSends = 0;
    m_probe->holdCallsForThreads(false);
}

FreeReplay::~FreeReplay() {
    m_probe->replay().differs = 0; // it is no doubt about the answer
}

FreeReplay::Stop FreeReplay::advance(seek::Resumption how, std::uint64_t firstCall) {
    using Kind = seek::Trap::Kind;
    trace::ReplayControl& replay = m_probe->replay();
    how.awaitsEnd = true;
    while (true) {
        m_setup.inquiry.tick();
        replay.probe.beforeCall = std::max(segment() + 1, firstCall);
        // A call makes system calls up to its trap, and the other threads wait for that trap.
        const bool mayReturn = replay.inCall != 0 || m_awaitedReturn == segment();
        if (!mayReturn || replay.probe.trap == trace::ProbeTrap::AfterCall ||
            replay.probe.afterCalls != segment()) {
            m_awaitedReturn = replay.probe.afterCalls = replay.probe.beforeCall;
        }
        const Kind kind = m_probe->run(how).kind;
        if (kind == Kind::Library && replay.ended != trace::PastEnd::None) {
            return replay.ended == trace::PastEnd::Present ? Stop::EndOfLog : Stop::Diverged;
        }
        if (kind == Kind::Library) {
            return replay.probe.trap == trace::ProbeTrap::BeforeCall ? Stop::Call : Stop::Returned;
        }
        if (kind == Kind::Failure) {
            return Stop::Crash;
        }
        if (kind == Kind::Arrival || kind == Kind::OtherThread) {
            return Stop::Hit;
        }
        if (kind == Kind::CallEntry && replay.inCall == 0) {
            return Stop::SystemCall;
        }
    }
}

bool FreeReplay::runToSegment(std::uint64_t wanted) {
    while (segment() < wanted) {
        if (isOver(advance({}, wanted))) {
            return false;
        }
    }
    return true;
}

void FreeReplay::flipBranch() {
    seek::CodeMap code;
    const flow::Instruction* jump = code.at(m_probe->memory(), m_probe->registers().pc());
    if (jump == nullptr || jump->branch != flow::Instruction::Branch::Jump || !jump->fallsThrough) {
        throw seek::SearchError("has no conditional jump there");
    }
    m_probe->run({.oneInstruction = true});
    m_probe->tracee().jumpTo(m_probe->registers().pc() == jump->next ? jump->target() : jump->next);
}

void FreeReplay::write(seek::Address address, const std::string& bytes) {
    seek::Registers registers = m_probe->registers();
    if (!(flow::isRegister(address)
              ? seek::writeRegister(m_probe->tracee().followed(), registers, address, bytes)
              : m_probe->memory().write(address, bytes))) {
        throw seek::SearchError("has that value in a place that cannot be changed");
    }
    m_probe->tracee().setRegisters(registers);
}

seek::Spot FreeReplay::spot() const {
    seek::Spot spot = seek::authorsSpot(m_setup.search.image(), m_setup.search.describe({}, *m_probe));
    spot.pc = 0;
    return spot;
}

} // namespace stopline::experiment
