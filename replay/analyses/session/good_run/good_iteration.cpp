#include "replay/analyses/session/good_run/good_iteration.h"

#include "gdbmi/source/source_file.h"
#include "replay/analyses/comparison/differences/path_comparison.h"
#include "replay/debugger/session/steps/loop_nest.h"
#include "replay/protocol/question_protocol.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Counts how often both runs have passed lines before one call.
class PassCounter {
  public:
    PassCounter(parting::RunPair& runs, RankId rank, std::uint64_t call)
        : m_runs(runs), m_rank(rank), m_call(call), m_range{.to = {call - 1, call}, .exited = true} {}

    /// Of the bad run's latest calls, up to that one.
    [[nodiscard]] seek::CallList stacks() const {
        const seek::Answer answer = m_runs.ask(parting::Run::Bad, m_rank, seek::PythonStacksRequest{m_range});
        seek::CallList ofPython = answer.result.as<seek::CallList>().value_or(seek::CallList());
        if (!ofPython.events.empty()) {
            return ofPython;
        }
        return m_runs.get(parting::Run::Bad, seek::CallsRequest{.call = m_call});
    }

    /// False also for a line that the good run's program lacks.
    [[nodiscard]] bool differAt(const std::string& file, int line) const {
        const parting::Statement statement = m_runs.sources().at(parting::Run::Bad, file, line);
        return statement.state != parting::Statement::State::Alone &&
               passes(parting::Run::Bad, statement.lines.bad) !=
                   passes(parting::Run::Good, statement.lines.good);
    }

  private:
    [[nodiscard]] std::optional<std::uint64_t> passes(parting::Run run, const seek::LineRange& lines) const {
        const seek::WhyRequest request{.range = m_range, .file = lines.file, .line = lines.first};
        const auto reasons = m_runs.ask(run, m_rank, request).result.as<seek::LineReasons>();
        return reasons ? std::optional(reasons->runs) : std::nullopt;
    }

    parting::RunPair& m_runs;
    RankId m_rank;
    std::uint64_t m_call;
    seek::ScanRange m_range;
};

/// The head of a loop whose iterations the stacks of the calls do not show.
std::optional<seek::SourceFrame> loopOutOfStep(const PassCounter& counter, const seek::CallList& calls) {
    LoopNest nest([](const std::string& file) { return sourceLoops(file, source::readText(file)); });
    for (std::size_t i = 0; i < calls.events.size(); ++i) {
        nest.add(std::uint32_t(i), calls.stacks.at(calls.stackNumbers.at(i)));
    }
    for (const NestedLoop& loop : nest.hiddenLoops()) {
        // Each iteration passes the call of the inner loop's function, or else the inner loop's head.
        const int entry = loop.opening.front().line + (loop.opening.size() == 1 ? 1 : 0);
        if (loop.end == calls.events.size() && counter.differAt(loop.head.file, entry)) {
            return loop.head;
        }
    }
    return std::nullopt;
}

/// The loops of a file without source are unknown, so each of its lines at hand may lie in one.
std::optional<seek::SourceFrame> lineOutOfStep(const PassCounter& counter, const seek::CallList& calls,
                                               const seek::Spot& place) {
    seek::SourceStack lines;
    if (!calls.events.empty()) {
        lines = calls.stacks.at(calls.stackNumbers.back());
    }
    lines.push_back({place.file, place.line, place.function});
    for (const seek::SourceFrame& frame : lines) {
        if (frame.line != 0 && source::readText(frame.file).empty() &&
            counter.differAt(frame.file, frame.line)) {
            return frame;
        }
    }
    return std::nullopt;
}

} // namespace

QString whyOutOfStep(parting::RunPair& runs, RankId rank, std::uint64_t call, const seek::Spot& place) {
    if (call <= 1) { // MPI_Init
        return {};
    }
    const PassCounter counter(runs, rank, call);
    const seek::CallList calls = counter.stacks();
    if (const auto head = loopOutOfStep(counter, calls)) {
        return u"after as many MPI calls, it is in another iteration of the loop at "_s +
               parting::placeText(*head);
    }
    if (const auto line = lineOutOfStep(counter, calls, place)) {
        return u"after as many MPI calls, it has passed %1 another number of times, and the source is missing"_s
            .arg(parting::placeText(*line));
    }
    return {};
}

} // namespace stopline::replay
