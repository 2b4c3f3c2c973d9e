#include "replay/debugger/session/steps/loop_nest.h"

#include <algorithm>
#include <iterator>

namespace stopline::replay {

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
                m_loops.push_back({.head = head.back(), .depth = around.size(), .counts = loop.counts});
                m_loops.back().opening.assign(stack.begin() + std::ssize(head) - 1, stack.end());
                if (!around.empty() && m_loops[around.back()].calls == 0) {
                    seek::SourceStack& outer = m_loops[around.back()].opening;
                    outer.resize(outer.size() - (stack.size() - head.size()));
                    outer.back().line = loop.first - 1;
                }
            }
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
        return true;
    }
    const auto [before, now] = std::ranges::mismatch(from.first, to.first);
    const bool inOneFunction = before != from.first.end() && now != to.first.end() &&
                               before->function == now->function && before->file == now->file;
    return inOneFunction ? now->line < before->line : to.second.order < from.second.order;
}

void LoopNest::add(std::uint32_t call, const seek::SourceStack& stack) {
    const auto [place, isNew] = m_places.try_emplace(stack);
    if (isNew) {
        place->second = {.order = m_places.size(), .loops = loopsAround(stack)};
    }
    const std::vector<std::size_t>& around = place->second.loops;
    const auto shared = std::size_t(
        m_last != nullptr ? std::ranges::mismatch(around, m_last->second.loops).in1 - around.begin() : 0);
    const std::size_t continued = shared > 0 && goesBack(*m_last, *place) ? shared - 1 : shared;
    for (std::size_t i = 0; i < around.size(); ++i) {
        NestedLoop& loop = m_loops[around[i]];
        if (i >= shared) {
            loop.parent = i > 0 ? around[i - 1] : 0;
            ++loop.entries;
        }
        if (i >= continued) {
            ++loop.iterations;
        }
        loop.end = call + 1;
        ++loop.calls;
    }
    m_last = &*place;
}

std::vector<NestedLoop> LoopNest::hiddenLoops() const {
    std::vector<NestedLoop> hidden;
    for (const NestedLoop& inner : m_loops) {
        const NestedLoop& outer = m_loops[inner.parent];
        if (inner.depth > 0 && inner.calls == outer.calls && inner.counts != SourceLoop::Counts::Steps &&
            outer.iterations == outer.entries) {
            hidden.push_back(outer);
        }
    }
    return hidden;
}

} // namespace stopline::replay
