#include "replay/seeker/questions/python/python_calls.h"

#include "replay/seeker/mechanisms/probe/python_memory.h"
#include "replay/seeker/mechanisms/scan/place_finder.h"
#include "replay/seeker/mechanisms/scan/shown_iterations.h"
#include "replay/seeker/questions/process_state/python_reader.h"

#include <algorithm>
#include <ranges>

namespace stopline::seek {

std::vector<std::string> PythonCalls::functionsIn(Probe& probe) {
    verify::AddressSpace space(probe.tracee().pid());
    verify::PythonReader reader(
        space, readControl<trace::PythonLayout>(probe.memory(), offsetof(trace::PythonControl, layout)));
    std::vector<std::string> names;
    for (const PythonFrame& frame : pythonFramesOf(probe.memory())) {
        names.push_back(reader.functionOf(frame.address));
    }
    return names;
}

PythonCalls::Call PythonCalls::openAt(const Window& whole, std::uint64_t depth) const {
    Call call{m_search.replays().look(whole.to, functionsIn).at(depth - 1), depth};
    // Most calls have begun since the last MPI call.
    const Mark recent{whole.to.calls};
    std::vector<Window> intervals = m_replay.intervalsOf({whole.from, recent});
    std::ranges::copy(m_replay.intervalsOf({Position::on(recent), whole.to}), std::back_inserter(intervals));
    for (; !intervals.empty() && call.first.number == 0; intervals.pop_back()) {
        m_replay.run(intervals.back(), "Calls(" + ObservedReplay::literal(call.function) + ",False)",
                     [&call](const PythonRecord& record) {
                         call.first = record.depth == call.depth ? record.visit : call.first;
                         return true;
                     });
    }
    return call;
}

WalkedCall PythonCalls::walkCurrent(const Window& whole) const {
    Spot shown;
    const std::vector<std::string> functions = m_search.replays().look(whole.to, [&shown](Probe& probe) {
        PythonSearch::addPlace(probe, shown);
        return functionsIn(probe);
    });
    const auto depth =
        std::uint64_t(functions.rend() - std::find(functions.rbegin(), functions.rend(), shown.function));
    if (depth == 0) {
        throw SearchError("is in no Python function; name one");
    }
    return walk(whole, currentAt(whole, depth));
}

PythonCalls::Call PythonCalls::currentAt(const Window& whole, std::uint64_t depth) const {
    Call call = openAt(whole, depth);
    if (call.first.number == 0) {
        m_inquiry.doubts.insert(
            "began this call before MPI_Init or its oldest checkpoint; the lines up to there are missing");
    }
    return call;
}

CallReading PythonCalls::read(Window whole, const ReadingRequest& request) const {
    using Kind = PythonRecord::Kind;
    PythonRecord ahead; // no observer reports the line before which the rank stands
    const std::vector<std::string> functions = m_search.replays().look(whole.to, [&](Probe& probe) {
        if (PythonSearch(m_search).isLine(probe.registers().pc())) {
            Spot place;
            PythonSearch::addPlace(probe, place);
            ahead.visit =
                readControl<trace::PythonVisit>(probe.memory(), offsetof(trace::PythonControl, current));
            ahead.file = place.file;
            ahead.line = place.line;
        }
        return functionsIn(probe);
    });
    std::uint64_t depth = functions.size();
    for (std::uint64_t skipped = request.frame.skipped; depth > 0; --depth) {
        if (functions[depth - 1] == request.frame.function && skipped-- == 0) {
            break;
        }
    }
    if (depth == 0) {
        throw SearchError("does not have this call in a replay");
    }
    CallReading reading{request.frame};
    scan::ShownIterations iterations(request.loops);
    scan::PlaceFinder finder(request.wanted);
    PythonRecord current;
    const Mark recent = ReadingRequest::recentStart(whole.to);
    const bool isRecent = request.onlyRecent && recent.calls > whole.from.at.calls;
    whole.from = isRecent ? Position::on(recent) : whole.from;
    const Call call = isRecent ? openAt(whole, depth) : currentAt(whole, depth);
    if (isRecent && call.first.number == 0) {
        iterations.startMidway();
    }
    observe(whole, call, [&](const PythonRecord& record) {
        if (record.kind == Kind::Call) {
            reading.arguments = record.values;
        } else if (record.kind == Kind::Line) {
            finder.arrive(record.line, iterations.arrive(record.line, 0),
                          [&] { return m_replay.spotOf(record); });
            current = record;
        } else if (record.kind == Kind::Assigned) {
            for (const NamedValue& one : record.values) {
                finder.assign(record.line, one.name, iterations.assign(record.line, one.name, one.value));
            }
        }
        return record.kind != Kind::Return;
    });
    // Within a line, as after an exception, the operands are those of its start.
    const bool repeatsLine = std::ranges::count(request.loops, request.line, &ReadLoop::head) != 0;
    if (depth == functions.size() && ahead.line == request.line &&
        (current.line != request.line || repeatsLine)) {
        iterations.arrive(ahead.line, 0);
        current = ahead;
    }
    iterations.fill(reading);
    finder.fill(reading);
    if (current.line == request.line) {
        for (const std::string& name : request.pythonOperands) {
            current.values.push_back({name, {}});
        }
        current.values.resize(std::min(current.values.size(), trace::PythonControl::kMostRules));
        reading.operands = m_replay.evaluate(current);
    }
    return reading;
}

WalkedCall PythonCalls::walkByNumber(const Window& whole, const WalkRequest& request) const {
    Call call{request.function};
    std::uint64_t calls = 0;
    for (const Window& interval : m_replay.intervalsOf(whole)) {
        m_replay.run(interval, "Calls(" + ObservedReplay::literal(call.function) + ",True)",
                     [&](const PythonRecord& record) {
                         if (++calls == request.number || request.number == 0) {
                             call.depth = record.depth;
                             call.first = record.visit;
                         }
                         return true;
                     });
    }
    if (call.depth == 0) {
        throw SearchError("has made " + std::to_string(calls) + " calls of " + request.function +
                          " in your own files, in its main thread since MPI_Init");
    }
    WalkedCall walked = walk(whole, call);
    walked.number = request.number != 0 ? request.number : calls;
    walked.calls = calls;
    return walked;
}

void PythonCalls::observe(Window whole, const Call& call, const ObservedReplay::Reader& read) const {
    if (call.first.number != 0) {
        whole.from = Position::on({call.first.calls});
    }
    for (const Window& interval : m_replay.intervalsOf(whole)) {
        const trace::PythonVisit first =
            interval.from.at.calls <= call.first.calls ? call.first : trace::PythonVisit{};
        const std::string observer = "Walk(" + ObservedReplay::literal(call.function) + ',' +
                                     std::to_string(call.depth) + ",(" + std::to_string(first.calls) + ',' +
                                     std::to_string(first.number) + "))";
        if (!m_replay.run(interval, observer, read)) {
            break;
        }
    }
}

WalkedCall PythonCalls::walk(const Window& whole, const Call& call) const {
    WalkedCall walked{call.function};
    std::map<int, WalkedLine> lines;
    const auto read = [&](const PythonRecord& record) {
        using Kind = PythonRecord::Kind;
        if (record.kind == Kind::Call) {
            walked.arguments = record.values;
        } else if (record.kind == Kind::Line && lines[record.line].count++ == 0) {
            lines[record.line].first = m_replay.spotOf(record);
        } else if (record.kind == Kind::Assigned) {
            for (const NamedValue& one : record.values) {
                scan::addAssignment(lines[record.line].assignments, one.name, one.value);
            }
        } else if (record.kind == Kind::Callee &&
                   std::ranges::count(lines[record.line].callees, record.function) == 0) {
            lines[record.line].callees.push_back(record.function);
        } else if (record.kind == Kind::Return && record.values.empty()) {
            m_inquiry.doubts.insert("has left this call with an exception");
        } else if (record.kind == Kind::Return) {
            walked.hasReturned = true;
            walked.result = {record.values.front().value};
        }
        return record.kind != Kind::Return;
    };
    observe(whole, call, read);
    for (auto& [number, line] : lines) {
        if (line.count != 0) {
            walked.lines.push_back(std::move(line));
        }
    }
    return walked;
}

CallList PythonCalls::stacks(Window whole, bool marksFurtherCalls) const {
    constexpr std::uint64_t kMostSegments = 20'000;
    if (whole.to.calls - whole.from.at.calls > kMostSegments) {
        whole.from = Position::on({whole.to.calls - kMostSegments});
    }
    CallList list;
    std::map<SourceStack, std::uint64_t> numbers;
    std::map<std::uint64_t, std::uint64_t> byEvent; // a call without an event gives way to the next one
    for (const Window& interval : m_replay.intervalsOf(whole)) {
        m_replay.run(interval, "Stacks()", [&](const PythonRecord& record) {
            SourceStack stack;
            for (const NamedValue& frame : record.values) {
                stack.push_back({frame.name, int(frame.value.bits), frame.value.text});
            }
            const std::uint64_t event = (record.event + 1) | 1; // an open poll ends first
            if (record.line == 0 && byEvent.contains(event)) {
                return true;
            }
            if (record.line == 0 && marksFurtherCalls) {
                stack.emplace_back();
            }
            const auto [known, isNew] = numbers.try_emplace(stack, numbers.size());
            if (isNew) {
                list.stacks.push_back(stack);
            }
            byEvent[event] = known->second;
            return true;
        });
    }
    for (const auto& [event, number] : byEvent) {
        list.events.push_back(event);
        list.stackNumbers.push_back(number);
    }
    return list;
}

} // namespace stopline::seek
