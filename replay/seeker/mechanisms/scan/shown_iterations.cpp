#include "replay/seeker/mechanisms/scan/shown_iterations.h"

#include <algorithm>

namespace stopline::scan {

void addAssignment(std::vector<seek::Assignments>& assignments, const std::string& target,
                   const seek::VisitValue& value) {
    using seek::Assignments;
    const auto known = std::ranges::find(assignments, target, &Assignments::target);
    Assignments& all = known != assignments.end() ? *known : assignments.emplace_back(Assignments{target});
    all.values.resize(std::min<std::size_t>(++all.count, Assignments::kFirstValues + 1));
    all.values.back() = value;
}

ShownIterations::ShownIterations(const std::vector<seek::ReadLoop>& loops) {
    for (const seek::ReadLoop& one : loops) {
        m_loops.push_back({{one.head, one.body, one.last}, one.shown != 0 ? one.shown : UINT64_MAX});
    }
}

ShownIterations::Line& ShownIterations::lineAt(int number) {
    const auto [found, isNew] = m_lines.try_emplace(number);
    if (isNew) {
        found->second.shown = {number, number};
        for (Loop& loop : m_loops) {
            if (loop.lines.holds(number)) {
                found->second.loops.push_back(&loop);
            }
        }
    }
    return found->second;
}

void ShownIterations::declare(int number, int lastLine, std::uint64_t code) {
    Line& line = lineAt(number);
    line.shown.lastLine = lastLine;
    for (Loop* loop : line.loops) {
        if (loop->firstCode == 0 && number >= loop->lines.body) {
            loop->firstCode = code;
        }
    }
}

bool ShownIterations::beginsIteration(const Line& line, std::size_t depth, std::uint64_t code) const {
    const Loop& loop = *line.loops[depth];
    if (line.shown.line < loop.lines.body) {
        return false;
    }
    if (code == 0) {
        return m_previous < loop.lines.body || m_previous > loop.lines.last;
    }
    // The head of an endless loop has no code, so the start of the body counts.
    const bool repeatsInner = depth + 1 < line.loops.size() && line.loops[depth + 1]->lines.holds(m_previous);
    return loop.lines.count == 0 || (code == loop.firstCode && !repeatsInner);
}

void ShownIterations::beginIteration(Loop& loop) {
    if (++loop.lines.count > loop.wanted && loop.isCounted) {
        return;
    }
    loop.lines.shown = loop.lines.count;
    for (auto at = m_lines.lower_bound(loop.lines.head); at != m_lines.end() && at->first <= loop.lines.last;
         ++at) {
        Line& line = at->second;
        line.shown.hasRun = at->first < loop.lines.body;
        for (seek::Assignments& one : line.shown.assignments) {
            one.count = 0; // its memory serves the next iteration
        }
        for (auto inner = line.loops.rbegin(); *inner != &loop; ++inner) {
            (*inner)->lines.count = (*inner)->lines.shown = 0;
            (*inner)->isCounted = true;
        }
    }
    for (const auto& [target, value] : loop.counters) {
        addAssignment(lineAt(loop.lines.head).shown.assignments, target, value);
    }
}

bool ShownIterations::arrive(int number, std::uint64_t code) {
    Line& line = lineAt(number);
    bool isShown = true;
    for (std::size_t depth = 0; isShown && depth < line.loops.size(); ++depth) {
        Loop& loop = *line.loops[depth];
        if (m_startsMidway && m_previous == 0) {
            loop.isCounted = false;
        }
        if (beginsIteration(line, depth, code)) {
            loop.firstCode = loop.isCounted ? code : loop.firstCode;
            beginIteration(loop);
        }
        isShown = !loop.isBeyondShown();
    }
    line.shown.hasRun = line.shown.hasRun || isShown;
    m_previous = number;
    return isShown;
}

void ShownIterations::endIn(int number) {
    const Line& line = lineAt(number);
    if (!line.loops.empty() && m_lines.lower_bound(line.loops.back()->lines.body)->first == number) {
        arrive(number, line.loops.back()->firstCode);
    }
}

bool ShownIterations::assign(int number, const std::string& target, const seek::VisitValue& value) {
    Line& line = lineAt(number);
    if (std::ranges::any_of(line.loops, &Loop::isBeyondShown)) {
        return false;
    }
    Loop* inner = line.loops.empty() ? nullptr : line.loops.back();
    if (inner != nullptr && number < inner->lines.body && inner->lines.body <= inner->lines.last) {
        inner->counters[target] = value;
        return false;
    }
    addAssignment(line.shown.assignments, target, value);
    return true;
}

void ShownIterations::fill(seek::CallReading& reading) const {
    for (const auto& [number, line] : m_lines) {
        std::erase_if(reading.lines.emplace_back(line.shown).assignments,
                      [](const seek::Assignments& one) { return one.count == 0; });
    }
    for (const Loop& loop : m_loops) {
        reading.loops.emplace_back(loop.lines).count = loop.isCounted ? loop.lines.count : 0;
    }
    reading.isPartial = m_startsMidway;
}

} // namespace stopline::scan
