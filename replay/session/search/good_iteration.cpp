#include "replay/session/search/good_iteration.h"

#include "gdbmi/agent/protocol/question_protocol.h"
#include "gdbmi/source/source_file.h"
#include "replay/session/steps/loop_nest.h"

namespace stopline::replay {

namespace {

std::optional<std::uint64_t> passesBefore(const parting::RunPair& runs, parting::Run run, RankId rank,
                                          const seek::LineRange& head, std::uint64_t call) {
    const seek::WhyRequest request{
        .range = {.to = {call - 1, call}, .exited = true}, .file = head.file, .line = head.first};
    const auto reasons = runs.ask(run, rank, request).result.as<seek::LineReasons>();
    return reasons ? std::optional(reasons->runs) : std::nullopt;
}

} // namespace

std::optional<seek::SourceFrame> loopOutOfStep(parting::RunPair& runs, RankId rank, std::uint64_t call) {
    using parting::Run;
    if (call == 0) {
        return std::nullopt;
    }
    const auto calls = runs.get<seek::CallList>(Run::Bad, {seek::PathRequest::Kind::Calls}, {}, call);
    LoopNest nest([](const std::string& file) { return sourceLoops(file, source::readText(file)); });
    for (std::size_t i = 0; i < calls.events.size(); ++i) {
        nest.add(std::uint32_t(i), calls.stacks.at(calls.stackNumbers.at(i)), 1);
    }
    for (const NestedLoop& loop : nest.hiddenLoops()) {
        // Each iteration passes the call of the inner loop's function, or else the inner loop's head.
        const int entry = loop.opening.front().line + (loop.opening.size() == 1 ? 1 : 0);
        const parting::Statement head = runs.sources().at(Run::Bad, loop.head.file, entry);
        if (loop.end == calls.events.size() && head.state != parting::Statement::State::Alone &&
            passesBefore(runs, Run::Bad, rank, head.lines.bad, call) !=
                passesBefore(runs, Run::Good, rank, head.lines.good, call)) {
            return loop.head;
        }
    }
    return std::nullopt;
}

} // namespace stopline::replay
