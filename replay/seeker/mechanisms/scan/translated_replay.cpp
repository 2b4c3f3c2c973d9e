#include "replay/seeker/mechanisms/scan/translated_replay.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/seeker/mechanisms/scan/cache_mapping.h"
#include "replay/seeker/mechanisms/scan/processors.h"

namespace stopline::scan {

using seek::Mark;
using seek::Trigger;

namespace {

translation::Plan planFor(seek::Probe& probe, const Mark& destination, const ReplayOptions& options) {
    translation::Plan plan{translation::Checks::Samples};
    plan.oneThread = options.oneThread;
    plan.pastControl = pastControlOf(probe);
    for (const seek::Hop& hop : destination.hops) {
        if (hop.trigger.kind == Trigger::Kind::Code) {
            plan.goals.try_emplace(hop.trigger.address, plan.goals.size());
        }
    }
    return plan;
}

} // namespace

TranslatedReplay::TranslatedReplay(seek::Inquiry& inquiry, seek::Replays& replays, const seek::Window& window,
                                   SampleReader& reader, ReplayOptions options)
    : m_reader(reader), m_options(std::move(options)), m_library(libraryFacts(inquiry, replays)),
      m_probe(reachOnAnyProcessor(replays, window.from.at)), m_plan(planFor(*m_probe, window.to, m_options)),
      m_cache(m_library, m_plan), m_streams(m_probe->tracee().pid(), reader), m_passed(window.from.passed),
      m_thread(m_probe->registers().threadPointer()), m_standsAt(m_probe->registers().pc()) {
    STOPLINE_LOG("probe ", m_probe->tracee().pid(), " is translated from ", window.from.at.text());
    m_reader.beginReplay(*m_probe, window.from.at);
    mapCodeCache(*m_probe, m_library);
    enterCache();
}

translation::CodeFacts TranslatedReplay::factsAt(Address code) const {
    constexpr Address kExtent = 4096;
    const auto later = m_options.counted.upper_bound(code);
    translation::CodeFacts facts{translation::CodeKind::Unchecked, !m_plan.goals.contains(code), 0,
                                 code + kExtent};
    facts.isCounted = later != m_options.counted.begin() && code < std::prev(later)->second;
    return facts;
}

void TranslatedReplay::enterCache() {
    m_cache.install(
        {.memory = &m_probe->memory(),
         .factsAt = [this](Address code) { return factsAt(code); },
         .isSelected = {},
         .samplingOf = [this](Address code) { return m_reader.samplingOf(m_probe->memory(), code); },
         .tapsAt = [this](Address code) { return m_reader.tapsAt(code); }});
    for (const auto& goal : m_plan.goals) {
        std::ignore = m_cache.entryOf(goal.first);
    }
    const auto entered = [this](int thread, seek::Registers registers) {
        m_cache.enter(registers);
        m_streams.adopt(thread, registers);
        return registers;
    };
    seek::Tracee& tracee = m_probe->tracee();
    if (!m_options.oneThread) {
        m_probe->holdCallsForThreads(false);
        tracee.adoptThreads();
        tracee.awaitRestoredThreads();
        for (const int thread : tracee.otherThreads()) {
            if (const std::optional<seek::Registers> other = tracee.stopOther(thread)) {
                seek::Tracee::setOtherRegisters(thread, entered(thread, *other));
            }
        }
    }
    tracee.setRegisters(entered(tracee.followed(), tracee.registers()));
}

TranslatedReplay::Halt TranslatedReplay::serveTrap() {
    using Kind = translation::Served::Kind;
    seek::Registers registers = m_probe->registers();
    const translation::Served served = m_cache.serve(registers);
    if (served.kind == Kind::Foreign) {
        return Halt::Library;
    }
    if (served.kind == Kind::Goal) {
        return Halt::Goal;
    }
    if (served.kind == Kind::Untranslatable) {
        throw seek::SearchError("executes an instruction that cannot be translated");
    }
    if (served.kind != Kind::Done) {
        m_streams.serve(served, registers);
    }
    m_probe->tracee().setRegisters(registers);
    if (m_reader.hasEnough()) {
        throw Enough();
    }
    return Halt::None;
}

bool TranslatedReplay::skipsFailedTerm() {
    const std::optional<Address> next = m_cache.afterFailedTerm(m_probe->registers().pc());
    if (next) {
        m_probe->tracee().jumpTo(*next);
    }
    return next.has_value();
}

TranslatedReplay::Halt TranslatedReplay::runAllThreads() {
    m_probe->replay().probe.trap = trace::ProbeTrap::None;
    m_isAfterWrite = false;
    for (m_halt = Halt::None; m_halt == Halt::None;) {
        const seek::Trap trap = m_probe->run(m_how);
        if (trap.kind == seek::Trap::Kind::Failure) {
            m_halt = skipsFailedTerm() ? Halt::None : Halt::Failure;
        } else if (trap.kind == seek::Trap::Kind::Library) {
            m_halt = serveTrap();
        } else if (!trap.written.empty() && !m_how.hardware.empty()) {
            if (trap.kind == seek::Trap::Kind::OtherThread) {
                m_probe->tracee().followOther();
            }
            m_isAfterWrite = true;
            m_halt = Halt::Goal;
        }
    }
    m_standsAt = 0;
    return m_halt;
}

void TranslatedReplay::runToSegment(std::uint64_t segment) {
    trace::ReplayControl& replay = m_probe->replay();
    replay.probe.beforeCall = 0;
    replay.probe.afterCalls = segment;
    const Halt halt = runAllThreads();
    // A call that cannot be replayed is followed by a checkpoint, which takes over from there.
    const bool gapEnds = replay.ended.load() == trace::PastEnd::Gap && replay.calls.load() + 1 == segment;
    if (halt != Halt::Library || (replay.probe.trap != trace::ProbeTrap::AfterCall && !gapEnds)) {
        m_probe->fail();
    }
    m_passed = {segment};
    m_thread = m_probe->registers().threadPointer();
}

void TranslatedReplay::setGoal(Address code, const translation::Goal& goal) const {
    using translation::Goal;
    const Address at = Goal::addressOf(m_plan.goals.at(code));
    const auto store = [&](std::size_t offset, const std::uint64_t& word) {
        return m_probe->memory().write(at + offset, {reinterpret_cast<const char*>(&word), sizeof word});
    };
    // The thread may be running, so its count comes first.
    if (!store(offsetof(Goal, left), goal.left) || !store(offsetof(Goal, minusThread), goal.minusThread)) {
        m_probe->fail();
    }
}

bool TranslatedReplay::passWrites(const seek::Hop& hop) {
    const Trigger& trigger = hop.trigger;
    m_how.hardware = {{Trigger::Kind::Write, trigger.address, trigger.size, trigger.lineage}};
    std::uint64_t left = hop.count;
    while (left > 0 && runAllThreads() == Halt::Goal) {
        const Address writer = m_probe->registers().threadPointer();
        if (trigger.kind != Trigger::Kind::Write || writer == m_thread) {
            m_thread = writer;
            --left;
        }
    }
    m_how.hardware.clear();
    // A Walk takes the instruction after a write as visited.
    m_standsAt = m_cache.afterWrite(m_probe->registers().pc());
    return left == 0;
}

bool TranslatedReplay::takeHop(const seek::Hop& hop) {
    const Address address = hop.trigger.address;
    switch (hop.trigger.kind) {
    case Trigger::Kind::Thread:
        if (std::exchange(m_thread, address) != address) {
            m_standsAt = 0;
        }
        return true;
    case Trigger::Kind::End:
        return runAllThreads() == Halt::Failure || m_probe->replay().ended.load() <= trace::PastEnd::Present;
    case Trigger::Kind::Code: {
        setGoal(address, {-m_thread, hop.count + (address == m_standsAt ? 1 : 0)});
        const bool hasArrived = runAllThreads() == Halt::Goal;
        setGoal(address, {});
        return hasArrived;
    }
    case Trigger::Kind::Write:
    case Trigger::Kind::SharedWrite:
    case Trigger::Kind::Store:
        return passWrites(hop);
    case Trigger::Kind::Output:
    case Trigger::Kind::Exception:
        break;
    }
    throw NoTranslation(
        "cannot be scanned up to a place that was found by its output or its NaN; go to another one");
}

void TranslatedReplay::takeHops(const Mark& moment) {
    m_probe->replay().probe.beforeCall = moment.calls + 1;
    for (const seek::Hop& hop : moment.after(m_passed)) {
        if (!takeHop(hop)) {
            m_probe->fail();
        }
    }
}

void TranslatedReplay::walkTo(const Mark& moment) {
    const auto translated = [this](Mark mark) {
        for (seek::Hop& hop : mark.hops) {
            if (hop.trigger.kind == Trigger::Kind::Code) {
                STOPLINE_ASSERT(m_plan.goals.contains(hop.trigger.address),
                                "the address has one translation");
                hop.trigger.address = m_cache.entryOf(hop.trigger.address);
            }
        }
        return mark;
    };
    seek::Walk(*m_probe, seek::Position::on(translated(m_passed)), translated(moment), {.servesTrap = [this] {
        return serveTrap() == Halt::None;
    }}).next();
}

bool TranslatedReplay::runTo(const Mark& moment) {
    if (m_probe->replay().ended.load() == trace::PastEnd::Gap) {
        m_probe->fail();
    }
    try {
        if (m_options.oneThread) {
            walkTo(moment);
        } else {
            if (m_passed.calls < moment.calls) {
                runToSegment(moment.calls);
            }
            takeHops(moment);
        }
    } catch (const Enough&) {
        return false;
    }
    m_passed = moment;
    m_streams.drain();
    return !m_reader.hasEnough();
}

CodeCounts TranslatedReplay::counts() const {
    const std::vector<translation::CountedBlock>& blocks = m_cache.blocks();
    const std::vector<std::uint64_t> counters = m_streams.counters(blocks.size());
    CodeCounts counts;
    for (std::size_t i = 0; i < blocks.size(); ++i) {
        counts.add(blocks[i], std::int64_t(counters[i]));
    }
    // A crash or a write ends the replay inside a block, whose rest has not run.
    const seek::Registers& registers = m_probe->registers();
    const auto later =
        std::ranges::lower_bound(blocks, registers.pc(), {}, &translation::CountedBlock::translated);
    if ((m_halt == Halt::Failure || m_isAfterWrite) && later != blocks.begin()) {
        const translation::CountedBlock& last = *std::prev(later);
        const Address rest =
            m_isAfterWrite ? m_cache.afterWrite(registers.pc()) : m_cache.original(registers).pc() + 1;
        if (last.begin < rest && rest < last.end) {
            counts.add({rest, last.end}, -1);
        }
    }
    return counts;
}

void replaySampled(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t first,
                   std::uint64_t end, SampleReader& reader) {
    std::optional<TranslatedReplay> replay;
    std::uint64_t assignments = 0; // only a checkpoint has those of the user
    for (std::uint64_t segment = first; segment < end && !reader.hasEnough(); ++segment) {
        if (const seek::Root& root = search.replays().rootOf(segment);
            std::exchange(assignments, root.info.assignments) != root.info.assignments || !replay) {
            replay.emplace(inquiry, search.replays(), seek::Window{seek::Position::on({segment}), {end}},
                           reader);
        }
        inquiry.tick();
        reader.beginSegment(segment, replay->probe().event());
        replay->runTo(segment == inquiry.context.end.calls ? Mark::endOf(segment) : Mark{segment + 1});
    }
}

} // namespace stopline::scan
