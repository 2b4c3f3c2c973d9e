#include "replay/seeker/mechanisms/search/stops/python_search.h"

#include "replay/seeker/mechanisms/probe/python_memory.h"

#include <algorithm>
#include <ranges>

namespace stopline::seek {

using trace::PythonControl;
using trace::PythonRule;
using trace::PythonStep;
using trace::PythonVisit;

namespace {

std::string readControlText(const process::ProcessMemory& memory, std::size_t offset) {
    const std::string bytes = memory.read(trace::kPythonControlAddress + offset, PythonRule::kTextBytes);
    return bytes.substr(0, bytes.find('\0'));
}

template <typename T>
void writeControl(const process::ProcessMemory& memory, std::size_t offset, const T* values,
                  std::size_t count = 1) {
    const std::string_view bytes(reinterpret_cast<const char*>(values), count * sizeof(T));
    if (count > 0 && !memory.write(trace::kPythonControlAddress + offset, bytes)) {
        throw SearchError("has a replay whose memory cannot be written");
    }
}

void putControl(const process::ProcessMemory& memory, std::size_t offset, std::uint64_t value) {
    writeControl(memory, offset, &value);
}

void announceControlChange(const process::ProcessMemory& memory) {
    putControl(memory, offsetof(PythonControl, generation),
               readControl<std::uint64_t>(memory, offsetof(PythonControl, generation)) + 1);
}

} // namespace

PythonSearch::PythonSearch(const HistorySearch& search) : m_search(search) {
    const process::ProcessMemory memory(search.replays().roots().back().slot->pid.load());
    if (runsPython(memory)) {
        m_lineFunction = readControl<Address>(memory, offsetof(PythonControl, stopFunction));
        m_markFunction = readControl<Address>(memory, offsetof(PythonControl, markFunction));
        m_arrivalFunction = readControl<Address>(memory, offsetof(PythonControl, arrivalFunction));
        m_passedFunction = readControl<Address>(memory, offsetof(PythonControl, passedFunction));
    }
}

void PythonSearch::setRules(const Probe& probe, const std::vector<PythonRule>& rules) {
    writeControl(probe.memory(), offsetof(PythonControl, rules), rules.data(), rules.size());
    announceControlChange(probe.memory());
}

bool PythonSearch::hasOneThread(int pid) {
    const process::ProcessMemory memory(pid);
    const auto state = readControl<Address>(memory, offsetof(PythonControl, mainThreadState));
    // A thread state starts with the pointers to its neighbours.
    return state != 0 && memory.word(state) == 0 && memory.word(state + sizeof(Address)) == 0;
}

PythonVisit PythonSearch::lastLineOfUser(const Probe& probe) {
    return readControl<PythonVisit>(probe.memory(), offsetof(PythonControl, lastOfUser));
}

void PythonSearch::addPlace(const Probe& probe, Spot& spot) {
    spot.file = readControlText(probe.memory(), offsetof(PythonControl, file));
    spot.function = readControlText(probe.memory(), offsetof(PythonControl, function));
    spot.line = readControl<int>(probe.memory(), offsetof(PythonControl, line));
}

/// The marks save a stop at each line.
Mark PythonSearch::momentOf(const PythonVisit& visit) const {
    const std::uint64_t marks = (visit.number - 1) / PythonControl::kLinesPerMark;
    const Mark start{visit.calls};
    return (marks > 0 ? start.then(Trigger::code(m_markFunction), marks) : start)
        .then(Trigger::code(m_lineFunction), visit.number - marks * PythonControl::kLinesPerMark);
}

Mark PythonSearch::endOf(const PythonLine& line, std::uint64_t segment) const {
    decltype(PythonControl::wanted) wanted{line.event, line.calls, 0, {}};
    for (const LineHop& hop : line.hops | std::views::take(std::size(wanted.hops))) {
        wanted.hops[wanted.length++] = {hop.line, hop.visits, hop.fingerprint};
    }
    if (wanted.length == 0) {
        throw SearchError(
            "has stopped outside its main thread or in a callback of MPI, from where Python lines "
            "cannot be searched");
    }
    const Mark start{wanted.calls};
    const auto probe = m_search.replays().reach(start);
    writeControl(probe->memory(), offsetof(PythonControl, wanted), &wanted);
    if (!Walk(*probe, Position::on(start), Mark::endOf(segment), {{m_arrivalFunction}}).next()) {
        throw MissedPlace(
            "does not pass its present line with the same numbers in a replay; continue to a later "
            "stop first");
    }
    return momentOf(readControl<PythonVisit>(probe->memory(), offsetof(PythonControl, current)));
}

std::optional<std::pair<Spot, int>>
PythonSearch::lastMatch(const Window& window,
                        const std::function<void(const process::ProcessMemory&)>& prepare) const {
    auto probe = m_search.replays().reach(window.from.at);
    const process::ProcessMemory& memory = probe->memory();
    prepare(memory);
    announceControlChange(memory);
    Walk(*probe, window.from, window.to).next();
    const auto match = readControl<PythonVisit>(memory, offsetof(PythonControl, match));
    const int rule = readControl<int>(memory, offsetof(PythonControl, matchedRule));
    if (match.number == 0) {
        return std::nullopt;
    }
    const Mark moment = momentOf(match);
    probe = m_search.replays().reach(moment);
    if (readControl<PythonVisit>(probe->memory(), offsetof(PythonControl, current)) != match) {
        throw SearchError("runs other Python lines in each replay, perhaps in finalizers or signal handlers");
    }
    Spot spot{moment, probe->event(), m_lineFunction};
    addPlace(*probe, spot);
    return std::pair(spot, rule);
}

PythonSearch::Frames PythonSearch::framesAt(const Mark& moment) const {
    const auto probe = m_search.replays().reach(moment);
    const process::ProcessMemory& memory = probe->memory();
    Frames frames;
    frames.atLine = probe->registers().pc() == m_lineFunction;
    const auto current = readControl<PythonVisit>(memory, offsetof(PythonControl, current));
    frames.inLibrary = frames.atLine && current != lastLineOfUser(*probe);
    if (current.number == 0 || current.calls != moment.calls) {
        frames.moment = Mark{moment.calls};
    } else if (frames.atLine) {
        frames.moment = momentOf(current);
    } else {
        frames.moment = momentOf(current).then(Trigger::code(m_passedFunction));
    }
    std::ranges::transform(pythonFramesOf(memory), std::back_inserter(frames.firstLines),
                           &PythonFrame::firstLine);
    return frames;
}

Spot PythonSearch::stepBack(const Frames& frames, PythonStep step) const {
    const auto prepare = [&](const process::ProcessMemory& memory) {
        writeControl(memory, offsetof(PythonControl, step), &step);
        putControl(memory, offsetof(PythonControl, stepsInLibraries), frames.inLibrary ? 1 : 0);
        putControl(memory, offsetof(PythonControl, stepDepth), frames.firstLines.size());
        writeControl(memory, offsetof(PythonControl, stepFrames), frames.firstLines.data(),
                     std::min(frames.firstLines.size(), PythonControl::kMostStepFrames));
    };
    for (const Window& window : m_search.windowsBefore(frames.moment)) {
        if (const auto found = lastMatch(window, prepare)) {
            return found->first;
        }
    }
    if (!frames.atLine && !frames.inLibrary && step == PythonStep::Over) {
        // All frames are in installed code, as when pytest prints its report.
        return stepBack({frames.firstLines, frames.moment, false, true}, step);
    }
    throw m_search.nothingFound("earlier Python line since MPI_Init");
}

Spot PythonSearch::step(const Mark& from) const {
    return stepBack(framesAt(from), PythonStep::Into);
}

/// At an uncaught exception and at the exit, all frames have been left.
Spot PythonSearch::next(const Mark& from) const {
    const Frames frames = framesAt(from);
    return stepBack(frames, frames.firstLines.empty() ? PythonStep::Into : PythonStep::Over);
}

Spot PythonSearch::finish(const Mark& from) const {
    Frames frames = framesAt(from);
    frames = frames.atLine ? frames : framesAt(next(from).moment);
    if (frames.firstLines.size() < 2) {
        throw SearchError("is in its outermost Python frame");
    }
    frames.firstLines.pop_back();
    return stepBack(frames, PythonStep::Over);
}

std::optional<std::pair<Spot, int>> PythonSearch::lastHit(const Window& window, int shown,
                                                          const std::set<int>& ids) const {
    const process::ProcessMemory source(shown);
    return lastMatch(window, [&](const process::ProcessMemory& memory) {
        for (std::size_t i = 0; i < PythonControl::kMostRules; ++i) {
            const std::size_t offset = offsetof(PythonControl, rules) + i * sizeof(PythonRule);
            if (const auto rule = readControl<PythonRule>(source, offset); ids.contains(int(rule.id))) {
                writeControl(memory, offset, &rule);
            }
        }
    });
}

} // namespace stopline::seek
