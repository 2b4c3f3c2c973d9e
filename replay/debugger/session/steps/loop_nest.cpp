#include "replay/debugger/session/steps/loop_nest.h"

#include <algorithm>
#include <iterator>
#include <span>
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

/// Only a few of its iterations run the time steps, as the command `run` does among those of an input file.
bool launchesSteps(const NestedLoop& outer, const NestedLoop& inner) {
    constexpr std::size_t kIterationsPerLaunch = 8;
    constexpr std::size_t kLeastSteps = 3;
    return outer.counts == SourceLoop::Counts::Unknown && inner.counts == SourceLoop::Counts::Steps &&
           outer.starts.size() >= kIterationsPerLaunch * inner.entries.size() &&
           inner.starts.size() >= kLeastSteps * inner.entries.size();
}

/// The length of a round, if the peers come in at least three equal rounds. Otherwise 0.
std::size_t roundOf(std::span<const std::uint64_t> peers) {
    constexpr std::size_t kMostNeighbours = 64;
    for (std::size_t length = 1; length <= std::min(kMostNeighbours, peers.size() / 3); ++length) {
        if (std::ranges::equal(peers.subspan(length), peers.first(peers.size() - length))) {
            return length > 1 ? length : 0;
        }
    }
    return 0;
}

/// The stacks do not show that a loop over the neighbours has begun anew, if no other call lies between. Its
/// peers do.
void addHiddenIterations(NestedLoop& outer, const NestedLoop& inner) {
    const auto endOf = [&inner](std::size_t entry) {
        return entry + 1 < inner.entries.size() ? inner.entries[entry + 1] : inner.peers.size();
    };
    std::size_t round = 0;
    for (std::size_t entry = 0; entry < inner.entries.size() && round == 0; ++entry) {
        round = roundOf(std::span(inner.peers).first(endOf(entry)).subspan(inner.entries[entry]));
    }
    if (round == 0 ||
        std::ranges::any_of(inner.entries, [round](std::size_t first) { return first % round != 0; })) {
        return;
    }
    for (std::size_t entry = 0; entry < inner.entries.size(); ++entry) {
        for (std::size_t i = inner.entries[entry] + round; i < endOf(entry); i += round) {
            outer.starts.push_back(inner.starts[i]);
        }
    }
    std::ranges::sort(outer.starts);
}

/// The outer loop runs a fixed number of time steps at a time, as between two outputs.
bool runsInBlocks(const NestedLoop& outer, const NestedLoop& inner) {
    constexpr std::size_t kMostStages = 7; // of an integrator, whose counter may be called a step too
    const bool hasStride = outer.counts == SourceLoop::Counts::Blocks;
    const bool namesSteps = inner.counts == SourceLoop::Counts::Steps;
    if (outer.counts == SourceLoop::Counts::Steps || hasStride == namesSteps) {
        return hasStride;
    }
    const std::size_t length = inner.entries.size() > 1 ? inner.entries[1] : inner.starts.size();
    const auto isUneven = [length](std::size_t first, std::size_t next) { return next - first != length; };
    return length > kMostStages && std::ranges::adjacent_find(inner.entries, isUneven) == inner.entries.end();
}

/// See NestedLoop::opening. `heads` has the number of each loop, and `around` the loops from this one
/// inwards.
seek::SourceStack openingOf(const seek::SourceStack& stack,
                            const std::map<seek::SourceStack, std::size_t>& heads,
                            std::span<const std::size_t> around) {
    const auto headOf = [&heads](std::size_t number) {
        return std::ranges::find(heads, number, [](const auto& one) { return one.second; })->first;
    };
    seek::SourceStack frames = stack;
    if (around.size() > 1) {
        frames = headOf(around[1]);
        --frames.back().line;
    }
    return {frames.begin() + std::ssize(headOf(around.front())) - 1, frames.end()};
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
                m_loops.push_back(
                    {head.back(), loop.last, {frame.line, frame.line}, around.size(), loop.counts});
                m_loops.back().number = known->second;
                m_loops.back().opening.assign(stack.begin() + std::ssize(head) - 1, stack.end());
                if (!around.empty() && m_loops[around.back()].calls == 0) {
                    seek::SourceStack& outer = m_loops[around.back()].opening;
                    outer.resize(outer.size() - (stack.size() - head.size()));
                    outer.back().line = loop.first - 1;
                }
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

void LoopNest::add(std::uint32_t call, const seek::SourceStack& stack, std::uint64_t site,
                   std::uint64_t peers) {
    const auto [place, isNew] = m_places.try_emplace({stack, site});
    if (isNew) {
        place->second = {m_places.size(), loopsAround(stack),
                         std::make_shared<const seek::SourceStack>(stack)};
    }
    m_placesOfCalls.emplace_back(call, &place->second);
    const std::vector<std::size_t>& around = place->second.loops;
    const auto shared = std::size_t(
        m_last != nullptr ? std::ranges::mismatch(around, m_last->second.loops).in1 - around.begin() : 0);
    const std::size_t continued = shared > 0 && goesBack(*m_last, *place) ? shared - 1 : shared;
    for (std::size_t i = 0; i < around.size(); ++i) {
        NestedLoop& loop = m_loops[around[i]];
        if (i >= shared) {
            loop.parent = i > 0 ? around[i - 1] : 0;
            loop.entries.push_back(loop.starts.size());
        }
        // A flight recording can begin in the middle of an iteration.
        const bool mayBePartial =
            loop.starts.size() == 1 && loop.starts.front() == m_placesOfCalls.front().first;
        if (i >= continued && mayBePartial && loop.starts.front() > 1) {
            loop.opening = openingOf(stack, m_numbers, std::span(around).subspan(i));
        }
        if (i >= continued) {
            loop.peers.push_back(peers);
            loop.starts.push_back(call);
        }
        loop.end = call + 1;
        ++loop.calls;
        (i + 1 == around.size() ? loop.hasOwnCalls : loop.hasInner) = true;
    }
    m_last = &*place;
    ++m_calls;
}

std::vector<NestedLoop> LoopNest::hiddenLoops() const {
    std::vector<NestedLoop> hidden;
    for (const NestedLoop& inner : m_loops) {
        const NestedLoop& outer = m_loops[inner.parent];
        if (inner.depth > 0 && inner.calls == outer.calls && inner.counts != SourceLoop::Counts::Steps &&
            (outer.isScanned || outer.starts.size() == outer.entries.size())) {
            hidden.push_back(outer);
        }
    }
    return hidden;
}

void LoopNest::setStarts(const NestedLoop& hidden, std::vector<std::uint32_t> starts) {
    NestedLoop& loop = m_loops.at(hidden.number);
    loop.starts = std::move(starts);
    loop.peers.resize(loop.starts.size());
    loop.isScanned = true;
}

std::shared_ptr<const seek::SourceStack> LoopNest::stackBefore(std::uint32_t end) const {
    const auto next =
        std::ranges::partition_point(m_placesOfCalls, [end](const auto& one) { return one.first < end; });
    return next == m_placesOfCalls.begin() ? nullptr : std::prev(next)->second->stack;
}

std::vector<NestedLoop> LoopNest::loops(bool isOver) const {
    constexpr double kLeastShare = 0.05;
    constexpr std::size_t kMostLoops = 12;
    std::vector<NestedLoop> all = m_loops;
    const auto fillsParent = [this](const NestedLoop& inner) {
        return inner.depth > 0 && inner.calls > m_loops[inner.parent].calls / 2;
    };
    for (const NestedLoop& inner : m_loops) {
        if (fillsParent(inner) && inner.counts != SourceLoop::Counts::Steps && !all[inner.parent].isScanned) {
            addHiddenIterations(all[inner.parent], inner);
        }
    }
    std::vector<bool> holdsTimeLoop(all.size());
    for (const NestedLoop& inner : all) {
        if (fillsParent(inner) && runsInBlocks(all[inner.parent], inner)) {
            holdsTimeLoop[inner.parent] = true;
        }
        for (const NestedLoop* one = &inner; one->depth > 0; one = &all[one->parent]) {
            if (launchesSteps(all[one->parent], inner)) {
                holdsTimeLoop[one->parent] = true;
            }
        }
    }
    const auto isOpen = [this](std::size_t i) { return std::ranges::count(m_last->second.loops, i) != 0; };
    // The first loop that counts steps follows the setup, however many calls that has made.
    const auto named =
        std::size_t(std::ranges::find(all, SourceLoop::Counts::Steps, &NestedLoop::counts) - all.begin());
    const auto followsSetup = [&](std::size_t i) {
        return !isOver && i == named && isOpen(i) && all[m_last->second.loops.front()].calls <= m_calls / 2;
    };
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const NestedLoop& loop = all[i];
        const bool mayRepeat = loop.starts.size() > loop.entries.size() || (loop.hasOwnCalls && isOpen(i));
        if (followsSetup(i) || (mayRepeat && loop.calls >= kLeastShare * m_calls)) {
            order.push_back(i);
        }
    }
    std::ranges::stable_sort(order, {}, [&](std::size_t i) {
        return std::tuple(!followsSetup(i), holdsTimeLoop[i] || isDriver(all[i]), ~all[i].calls,
                          all[i].depth);
    });
    order.resize(std::min(order.size(), kMostLoops));
    std::vector<NestedLoop> found;
    std::ranges::transform(order, std::back_inserter(found), [&all](std::size_t i) { return all[i]; });
    return found;
}

} // namespace stopline::replay
