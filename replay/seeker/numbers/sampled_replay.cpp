#include "replay/seeker/numbers/sampled_replay.h"

#include "replay/seeker/translation/cache_mapping.h"

#include <utility>

namespace stopline::numbers {

namespace {

class SampledReplay {
  public:
    SampledReplay(seek::Replays& replays, std::uint64_t segment, SampleReader& reader)
        : m_reader(reader), m_mapped(translation::reachWithCodeCache(replays, segment)),
          m_cache(m_mapped.control, {translation::Checks::Samples}),
          m_streams(m_probe.tracee().pid(), reader) {
        m_probe.holdCallsForThreads(false);
        enterCache();
    }

    /// Runs one segment, and the call after it.
    void run(std::uint64_t segment) {
        trace::ProbeControl& library = m_probe.replay().probe;
        m_reader.beginSegment(segment, m_probe.event());
        library.trap = trace::ProbeTrap::None;
        library.beforeCall = 0;
        library.afterCalls = segment + 1;
        while (!m_reader.hasEnough()) {
            if (m_probe.run({.anyThread = true}).kind ==
                seek::Trap::Kind::Failure) { // the live rank may have crashed there too
                return segment == m_probe.inquiry().context.end.calls ? m_streams.drain() : m_probe.fail();
            }
            if (!serveTrap()) {
                if (library.trap != trace::ProbeTrap::AfterCall &&
                    m_probe.replay().ended != trace::PastEnd::Present) {
                    m_probe.fail();
                }
                return m_streams.drain();
            }
        }
    }

  private:
    void enterCache() {
        constexpr Address kExtent = 4096;
        m_cache.install(
            {.memory = &m_probe.memory(),
             .factsAt =
                 [](Address code) {
                     return translation::CodeFacts{translation::CodeKind::Unchecked, true, 0, code + kExtent};
                 },
             .isSelected = {},
             .samplingOf = [this](Address code) { return m_reader.samplingOf(m_probe.memory(), code); }});
        const auto entered = [this](int thread, seek::Registers registers) {
            m_cache.enter(registers);
            m_streams.adopt(thread, registers);
            return registers;
        };
        seek::Tracee& tracee = m_probe.tracee();
        tracee.adoptThreads();
        tracee.awaitRestoredThreads();
        for (const int thread : tracee.otherThreads()) {
            if (const std::optional<seek::Registers> other = tracee.stopOther(thread)) {
                seek::Tracee::setOtherRegisters(thread, entered(thread, *other));
            }
        }
        tracee.setRegisters(entered(tracee.followed(), tracee.registers()));
    }

    /// False if the trap is not the cache's.
    bool serveTrap() {
        using Kind = translation::Served::Kind;
        seek::Registers registers = m_probe.registers();
        const translation::Served served = m_cache.serve(registers);
        if (served.kind == Kind::Foreign) {
            return false;
        }
        if (served.kind == Kind::Untranslatable) {
            throw seek::SearchError("executes an instruction that cannot be translated");
        }
        if (served.kind != Kind::Done) {
            m_streams.serve(served, registers);
        }
        m_probe.tracee().setRegisters(registers);
        return true;
    }

    SampleReader& m_reader;
    translation::ProbeWithCache m_mapped;
    seek::Probe& m_probe = *m_mapped.probe;
    translation::CodeCache m_cache;
    SampleStreams m_streams;
};

} // namespace

void replaySampled(seek::Inquiry& inquiry, const seek::HistorySearch& search, std::uint64_t first,
                   std::uint64_t end, SampleReader& reader) {
    std::optional<SampledReplay> replay;
    std::uint64_t assignments = 0; // only a checkpoint has those of the user
    for (std::uint64_t segment = first; segment < end && !reader.hasEnough(); ++segment) {
        if (const seek::Root& root = search.replays().rootOf(segment);
            std::exchange(assignments, root.info.assignments) != root.info.assignments || !replay) {
            replay.emplace(search.replays(), segment, reader);
        }
        inquiry.tick();
        replay->run(segment);
    }
}

} // namespace stopline::numbers
