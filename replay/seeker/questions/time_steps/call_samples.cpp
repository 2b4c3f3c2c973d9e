#include "replay/seeker/questions/time_steps/call_samples.h"

#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/questions/lines/visit_list.h"
#include "replay/seeker/questions/path/source_places.h"
#include "replay/seeker/questions/time_steps/frame_integers.h"

#include <algorithm>
#include <ranges>

namespace stopline::seek {

namespace {

class CallSampler {
  public:
    CallSampler(Inquiry& inquiry, const HistorySearch& search, const SampleRequest& request)
        : m_search(search), m_request(request), m_log(inquiry, search.replays()), m_places(search.image()) {}

    CallSamples run() {
        for (const std::uint64_t call : m_request.calls) {
            Probe& probe = probeInCall(call);
            m_samples.stacks.push_back(m_places.framesOf(m_search.image().unwind(probe.tracee())));
            if (!m_request.loops.empty()) {
                readIntegers(probe);
            }
        }
        return std::move(m_samples);
    }

  private:
    using Terms = std::map<std::string, expression::Term>;

    /// A checkpoint can have been taken inside the call. Its replays begin there, at the end of the call.
    Probe& probeInCall(std::uint64_t event) {
        Replays& replays = m_search.replays();
        const std::uint64_t serial = m_log.callOfEvent(event);
        const Root& root = replays.rootOf(serial);
        const Mark goal =
            root.firstSegment == serial && root.info.event < event ? Mark{serial} : Mark::endOf(serial - 1);
        if (!m_probe || replays.rootOf(goal.calls).firstSegment > m_moment.calls) {
            m_probe = replays.reach(goal);
        } else if (goal != m_moment) {
            Walk(*m_probe, Position::on(m_moment), goal).next();
        }
        m_moment = goal;
        return *m_probe;
    }

    void readIntegers(const Probe& probe) {
        constexpr std::size_t kMostFrames = 256;
        const process::ProcessMemory& memory = probe.memory();
        const debuginfo::ThreadState thread{.registers = probe.registers().inDwarfOrder(),
                                            .readWord = [&memory](Address at) { return memory.word(at); }};
        const std::vector<debuginfo::FrameState> frames =
            m_search.image().files().frameStates(thread, kMostFrames);
        for (std::size_t loop = 0; loop < m_request.loops.size(); ++loop) {
            for (const debuginfo::FrameState& frame : std::views::reverse(frames)) {
                if (const Terms* terms = termsAt(frame.code, loop)) {
                    evaluate(*terms, loop, frame, memory);
                    break;
                }
            }
        }
    }

    /// Null unless the code lies in the loop.
    const Terms* termsAt(Address code, std::size_t loop) {
        const WatchedLoop& watched = m_request.loops[loop];
        const SourceStack& lines = m_places.framesAt(code);
        const auto line = std::ranges::find_if(
            lines, [&watched](const SourceFrame& one) { return watched.lines.holds(one.file, one.line); });
        if (line == lines.end()) {
            return nullptr;
        }
        const auto [terms, isNew] = m_terms.try_emplace({code, loop});
        if (isNew) {
            terms->second = integersOfFrame(m_search.image().files(), code, *line, watched.expressions);
        }
        return &terms->second;
    }

    void evaluate(const Terms& terms, std::size_t loop, const debuginfo::FrameState& frame,
                  const process::ProcessMemory& memory) {
        const expression::ThreadView view{
            .registers = frame.registers,
            .vectorRegister = [](unsigned) -> std::string { throw expression::NoValue("optimised out"); },
            .read = [&memory](Address address, std::uint64_t size) { return memory.read(address, size); }};
        for (const auto& [text, term] : terms) {
            try {
                const VisitValue value = visitValueOf(term(view));
                valuesOf(loop, text).at(m_samples.stacks.size() - 1) = value;
            } catch (const expression::NoValue&) { // the value stays missing
                continue;
            }
        }
    }

    std::vector<VisitValue>& valuesOf(std::size_t loop, const std::string& text) {
        const auto [index, isNew] = m_indices.try_emplace({loop, text}, m_samples.integers.size());
        if (isNew) {
            m_samples.integers.push_back({.loop = loop,
                                          .expression = text,
                                          .values = std::vector<VisitValue>(m_request.calls.size())});
        }
        return m_samples.integers[index->second].values;
    }

    const HistorySearch& m_search;
    const SampleRequest& m_request;
    CallLog m_log;
    path::SourcePlaces m_places;
    std::unique_ptr<Probe> m_probe;
    Mark m_moment; ///< The probe stands here.
    std::map<std::pair<Address, std::size_t>, Terms> m_terms;
    std::map<std::pair<std::size_t, std::string>, std::size_t> m_indices; ///< of CallSamples::integers
    CallSamples m_samples;
};

} // namespace

CallSamples sampleCalls(Inquiry& inquiry, const HistorySearch& search, const SampleRequest& request) {
    return CallSampler(inquiry, search, request).run();
}

} // namespace stopline::seek
