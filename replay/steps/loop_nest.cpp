#include "replay/steps/loop_nest.h"

#include <algorithm>
#include <tuple>

namespace stopline::replay {

namespace {

/// One iteration has nearly all calls, as in a loop over the commands of an input file.
bool isDriver(const NestedLoop& loop) {
    constexpr double kNearlyAll = 0.9;
    std::uint32_t longest = loop.end - loop.starts.back();
    for (std::size_t i = 1; i < loop.starts.size(); ++i) {
        longest = std::max(longest, loop.starts[i] - loop.starts[i - 1]);
    }
    return loop.starts.size() > 2 && longest > kNearlyAll * (loop.end - loop.starts.front());
}

} // namespace

std::vector<std::size_t> LoopNest::loopsAround(const seek::SourceStack& stack) {
    std::vector<std::size_t> around;
    seek::SourceStack head;
    for (const seek::SourceFrame& frame : stack) {
        if (!m_files.contains(frame.file)) {
            m_files[frame.file] = m_loopsOf(frame.file);
        }
        head.push_back(frame);
        for (const SourceLoop& loop : m_files[frame.file]) {
            if (!loop.holds(frame.line)) {
                continue;
            }
            head.back().line = loop.first;
            const auto [known, isNew] = m_numbers.try_emplace(head, m_loops.size());
            if (isNew) {
                m_loops.push_back({head.back(), loop.last, {frame.line, frame.line}, around.size()});
            }
            SourceLoop& lines = m_loops[known->second].callLines;
            lines = {std::min(lines.first, frame.line), std::max(lines.last, frame.line)};
            if (around.empty() || around.back() != known->second) {
                around.push_back(known->second);
            }
        }
        head.back() = frame;
    }
    return around;
}

bool LoopNest::goesBack(const Places::value_type& from, const Places::value_type& to) {
    if (&from == &to) {
        return to.first.second != 0;
    }
    const auto [before, now] = std::ranges::mismatch(from.first.first, to.first.first);
    const bool inOneFunction = before != from.first.first.end() && now != to.first.first.end() &&
                               before->function == now->function && before->file == now->file;
    return inOneFunction ? now->line < before->line : to.second.order < from.second.order;
}

void LoopNest::add(std::uint32_t call, const seek::SourceStack& stack, std::uint64_t site) {
    const auto [place, isNew] = m_places.try_emplace({stack, site});
    if (isNew) {
        place->second = {m_places.size(), loopsAround(stack)};
    }
    const std::vector<std::size_t>& around = place->second.loops;
    std::size_t continued = 0; // so many loops stay in their iteration
    if (m_last != nullptr) {
        continued = std::size_t(std::ranges::mismatch(around, m_last->second.loops).in1 - around.begin());
        continued -= continued > 0 && goesBack(*m_last, *place) ? 1 : 0;
    }
    for (std::size_t i = 0; i < around.size(); ++i) {
        NestedLoop& loop = m_loops[around[i]];
        if (i >= continued) {
            loop.starts.push_back(call);
        }
        loop.end = call + 1;
        ++loop.calls;
        (i + 1 == around.size() ? loop.hasOwnCalls : loop.hasInner) = true;
    }
    m_last = &*place;
    ++m_calls;
}

std::vector<NestedLoop> LoopNest::loops() const {
    constexpr double kLeastShare = 0.05;
    constexpr std::size_t kMostLoops = 12;
    std::vector<NestedLoop> found;
    for (std::size_t i = 0; i < m_loops.size(); ++i) {
        const NestedLoop& loop = m_loops[i];
        const bool hasJustBegun = loop.hasOwnCalls && std::ranges::count(m_last->second.loops, i) != 0;
        if (loop.calls >= kLeastShare * m_calls && (loop.starts.size() > 1 || hasJustBegun)) {
            found.push_back(loop);
        }
    }
    std::ranges::stable_sort(found, {}, [](const NestedLoop& loop) {
        return std::tuple(isDriver(loop), ~loop.calls, loop.depth);
    });
    found.resize(std::min(found.size(), kMostLoops));
    return found;
}

} // namespace stopline::replay
