#include "replay/seeker/mechanisms/expression/flow_graph.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/flow/instruction.h"

#include <algorithm>
#include <climits>
#include <deque>
#include <set>
#include <utility>

namespace stopline::expression {

FlowGraph::FlowGraph(const std::map<std::uint64_t, std::string>& code, std::uint64_t entry,
                     const std::set<std::uint64_t>& starts, const std::function<bool(std::uint64_t)>& isFatal)
    : FlowGraph(code, entry, starts, isFatal, {}) {}

FlowGraph::FlowGraph(const std::map<std::uint64_t, std::string>& code, std::uint64_t entry,
                     const std::set<std::uint64_t>& starts, const std::function<bool(std::uint64_t)>& isFatal,
                     const JumpTables& tables) {
    decode(code, starts, isFatal, tables);
    if (!m_nodeAt.contains(entry)) {
        return;
    }
    m_entry = m_nodeAt[entry];
    const std::vector<std::size_t> order = reversePostorder();
    for (std::size_t i = 0; i < order.size(); ++i) {
        m_nodes[order[i]].order = i;
        for (const std::size_t successor : m_nodes[order[i]].successors) {
            m_nodes[successor].predecessors.push_back(order[i]);
        }
    }
    findDominators(order);
    findLoops(order);
}

void FlowGraph::decode(const std::map<std::uint64_t, std::string>& code,
                       const std::set<std::uint64_t>& starts,
                       const std::function<bool(std::uint64_t)>& isFatal, const JumpTables& tables) {
    using Branch = flow::Instruction::Branch;
    const flow::Decoder decoder;
    std::vector<std::pair<std::size_t, std::uint64_t>> edges;
    std::vector<std::size_t> switches;
    // The first instructions that nothing falls into, apart from padding.
    std::vector<std::uint64_t> afterJumps;
    std::set<std::uint64_t> skipped;
    for (const auto& [begin, bytes] : code) {
        bool fallsIn = false;
        const auto decodeAt = [&, begin = begin, text = std::string_view(bytes)](std::uint64_t address) {
            auto found = decoder.decode(text.substr(address - begin), address);
            if (const auto next = starts.upper_bound(address);
                !found && next != starts.end() && *next - begin < text.size()) {
                found.emplace().address = address;
                found->next = *next;
            }
            return found;
        };
        for (auto one = decodeAt(begin); one; one = decodeAt(one->next)) {
            if (!fallsIn && one->name == "nop") {
                skipped.insert(one->address);
                continue;
            }
            const std::size_t node = m_nodeAt[one->address] = m_nodes.size();
            m_nodes.push_back({one->address});
            if (!fallsIn) {
                afterJumps.push_back(one->address);
            }
            if (const auto table = tables.find(one->address); table != tables.end()) {
                for (const std::uint64_t target : table->second) {
                    edges.emplace_back(node, target);
                }
            } else if (one->branch == Branch::Jump && one->target() != 0) {
                edges.emplace_back(node, one->target());
            } else if (one->branch == Branch::Jump) {
                switches.push_back(node);
            }
            m_hasReturn |= one->branch == Branch::Return;
            fallsIn = one->fallsThrough && !(isFatal && isFatal(one->address));
            if (fallsIn) {
                edges.emplace_back(node, one->next);
            }
        }
    }
    std::set<std::uint64_t> targets{code.empty() ? 0 : code.begin()->first};
    for (const auto& [node, target] : edges) {
        // The target can be a nop, which was taken for padding.
        const auto found = m_nodeAt.lower_bound(target);
        if (found != m_nodeAt.end() && (found->first == target || skipped.contains(target))) {
            m_nodes[node].successors.push_back(found->second);
            targets.insert(found->first);
        }
    }
    for (const std::uint64_t address : afterJumps) { // the guesses for unknown tables
        for (const std::size_t node : targets.contains(address) ? std::vector<std::size_t>() : switches) {
            m_nodes[node].successors.push_back(m_nodeAt[address]);
        }
    }
}

std::vector<std::size_t> FlowGraph::reversePostorder() const {
    std::vector<std::size_t> order;
    std::vector<bool> seen(m_nodes.size());
    seen[m_entry] = true;
    for (std::vector<std::pair<std::size_t, std::size_t>> stack{{m_entry, 0}}; !stack.empty();) {
        auto& [node, next] = stack.back();
        if (next == m_nodes[node].successors.size()) {
            order.push_back(node);
            stack.pop_back();
        } else if (const std::size_t successor = m_nodes[node].successors[next++]; !seen[successor]) {
            seen[successor] = true;
            stack.emplace_back(successor, 0);
        }
    }
    std::ranges::reverse(order);
    return order;
}

std::size_t FlowGraph::commonNode(std::size_t one, std::size_t other) const {
    while (one != other) {
        std::size_t& later = m_nodes[one].order > m_nodes[other].order ? one : other;
        later = m_nodes[later].dominator;
    }
    return one;
}

/// The iterative algorithm of Cooper, Harvey and Kennedy.
void FlowGraph::findDominators(const std::vector<std::size_t>& order) {
    m_nodes[m_entry].dominator = m_entry;
    for (bool changed = true; std::exchange(changed, false);) {
        for (std::size_t i = 1; i < order.size(); ++i) {
            std::size_t found = SIZE_MAX;
            for (const std::size_t predecessor : m_nodes[order[i]].predecessors) {
                if (m_nodes[predecessor].dominator != SIZE_MAX) {
                    found = found == SIZE_MAX ? predecessor : commonNode(found, predecessor);
                }
            }
            changed = std::exchange(m_nodes[order[i]].dominator, found) != found || changed;
        }
    }
}

bool FlowGraph::dominates(std::size_t one, std::size_t other) const {
    while (m_nodes[other].order > m_nodes[one].order) {
        other = m_nodes[other].dominator;
    }
    return one == other;
}

void FlowGraph::findLoops(const std::vector<std::size_t>& order) {
    for (const std::size_t header : order) {
        std::vector<std::size_t> due;
        std::ranges::copy_if(m_nodes[header].predecessors, std::back_inserter(due),
                             [&](std::size_t source) { return dominates(header, source); });
        std::set<std::size_t> body;
        while (!due.empty()) {
            const std::size_t node = due.back();
            due.pop_back();
            if (body.insert(node).second && node != header) {
                std::ranges::copy(m_nodes[node].predecessors, std::back_inserter(due));
            }
        }
        Loop loop{m_nodes[header].address};
        for (const std::size_t node : body) {
            ++m_nodes[node].depth;
            loop.body.insert(m_nodes[node].address);
            if (!std::ranges::all_of(m_nodes[node].successors,
                                     [&body](std::size_t next) { return body.contains(next); })) {
                loop.exits.push_back(m_nodes[node].address);
            }
        }
        if (!body.empty()) {
            m_loops.push_back(std::move(loop));
        }
    }
}

std::vector<std::uint64_t> FlowGraph::jumpsControlling(std::uint64_t instruction) const {
    std::vector<std::uint64_t> jumps;
    if (const auto found = m_nodeAt.find(instruction); found != m_nodeAt.end()) {
        const std::vector<bool> avoids = avoiding(found->second);
        for (const Node& node : m_nodes) {
            const auto ways =
                std::ranges::count_if(node.successors, [&avoids](std::size_t way) { return avoids[way]; });
            if (ways != 0 && ways != std::ssize(node.successors)) {
                jumps.push_back(node.address);
            }
        }
    }
    return jumps;
}

std::uint64_t FlowGraph::blockOf(std::uint64_t instruction) const {
    const auto found = m_nodeAt.find(instruction);
    if (found == m_nodeAt.end()) {
        return instruction;
    }
    std::size_t node = found->second;
    while (m_nodes[node].predecessors == std::vector{node - 1} && m_nodes[node - 1].successors.size() == 1) {
        --node;
    }
    return m_nodes[node].address;
}

std::vector<bool> FlowGraph::avoiding(std::size_t node) const {
    std::vector<bool> avoids(m_nodes.size());
    std::vector<std::size_t> due;
    for (std::size_t i = 0; i < m_nodes.size(); ++i) {
        if (m_nodes[i].successors.empty()) {
            due.push_back(i);
        }
    }
    while (!due.empty()) {
        const std::size_t next = due.back();
        due.pop_back();
        if (next != node && !avoids[next]) {
            avoids[next] = true;
            std::ranges::copy(m_nodes[next].predecessors, std::back_inserter(due));
        }
    }
    return avoids;
}

std::map<std::uint64_t, std::array<int, 2>>
FlowGraph::branchesDeciding(const std::vector<std::uint64_t>& addresses) const {
    std::deque<std::pair<std::size_t, int>> due;
    std::set<std::size_t> seen;
    for (const std::uint64_t address : addresses) {
        if (const auto found = m_nodeAt.find(address);
            found != m_nodeAt.end() && seen.insert(found->second).second) {
            due.emplace_back(found->second, 0);
        }
    }
    std::vector<std::pair<std::uint64_t, std::size_t>> forks;
    std::ranges::copy_if(m_nodeAt, std::back_inserter(forks), [this](const auto& one) {
        return m_nodes[one.second].successors.size() > 1 && m_nodes[one.second].order != SIZE_MAX;
    });
    std::map<std::uint64_t, std::array<int, 2>> branches;
    for (; !due.empty(); due.pop_front()) {
        const auto [node, distance] = due.front();
        const std::vector<bool> avoids = avoiding(node);
        for (const auto& [address, fork] : forks) {
            const std::vector<std::size_t>& ways = m_nodes[fork].successors;
            const auto sure = std::ranges::find_if(ways, [&avoids](std::size_t way) { return !avoids[way]; });
            if (sure == ways.end() ||
                std::ranges::none_of(ways, [&avoids](std::size_t way) { return avoids[way]; })) {
                continue;
            }
            if (ways.size() == 2) {
                int& known = branches.try_emplace(address, std::array{INT_MAX, INT_MAX})
                                 .first->second[std::size_t(sure - ways.begin())];
                known = std::min(known, distance);
            }
            if (seen.insert(fork).second) {
                due.emplace_back(fork, distance + 1);
            }
        }
    }
    return branches;
}

std::uint64_t FlowGraph::instructionAt(std::uint64_t address) const {
    const auto later = m_nodeAt.upper_bound(address);
    return later != m_nodeAt.begin() ? std::prev(later)->first : address;
}

const FlowGraph::Loop* FlowGraph::loopAround(std::uint64_t instruction, const Loop* skipped) const {
    const Loop* found = nullptr;
    for (const Loop& loop : m_loops) {
        found = &loop != skipped && loop.body.contains(instruction) ? &loop : found;
    }
    return found;
}

bool FlowGraph::isReachable(std::uint64_t instruction) const {
    const auto found = m_nodeAt.find(instruction);
    return found != m_nodeAt.end() && m_nodes[found->second].order != SIZE_MAX;
}

bool FlowGraph::isJoin(std::uint64_t instruction) const {
    const auto found = m_nodeAt.find(instruction);
    return found == m_nodeAt.end() ||
           m_nodes[found->second].predecessors.size() != (found->second == m_entry ? 0 : 1);
}

std::uint64_t FlowGraph::dominatorOf(std::uint64_t instruction) const {
    return m_nodes.at(m_nodes[m_nodeAt.at(instruction)].dominator).address;
}

std::uint64_t FlowGraph::commonDominator(std::uint64_t one, std::uint64_t other) const {
    STOPLINE_ASSERT(isReachable(one) && isReachable(other), "only reachable code has dominators");
    return m_nodes[commonNode(m_nodeAt.at(one), m_nodeAt.at(other))].address;
}

std::set<std::uint64_t> FlowGraph::leadingTo(std::uint64_t instruction,
                                             const std::set<std::uint64_t>& barriers) const {
    std::set<std::uint64_t> found;
    for (std::vector<std::size_t> due{m_nodeAt.at(instruction)}; !due.empty();) {
        const Node& node = m_nodes[due.back()];
        due.pop_back();
        if (found.insert(node.address).second && !barriers.contains(node.address)) {
            std::ranges::copy(node.predecessors, std::back_inserter(due));
        }
    }
    return found;
}

std::set<std::uint64_t>
FlowGraph::reachedFrom(std::uint64_t instruction,
                       const std::function<bool(std::uint64_t, std::uint64_t)>& follows) const {
    std::set<std::uint64_t> found;
    for (std::vector<std::size_t> due{m_nodeAt.at(instruction)}; !due.empty();) {
        const Node& node = m_nodes[due.back()];
        due.pop_back();
        if (found.insert(node.address).second) {
            std::ranges::copy_if(node.successors, std::back_inserter(due), [&](std::size_t next) {
                return follows(node.address, m_nodes[next].address);
            });
        }
    }
    return found;
}

bool FlowGraph::hasInnerLoopNear(std::uint64_t address) const {
    constexpr std::uint64_t kCacheLine = 64;
    const auto own = m_nodeAt.find(address);
    const std::uint64_t start = address / kCacheLine * kCacheLine;
    return own != m_nodeAt.end() &&
           std::any_of(m_nodeAt.lower_bound(start - std::min(start, processor::kLongestInstruction)),
                       m_nodeAt.lower_bound(start + kCacheLine), [&](const auto& other) {
                           return m_nodes[other.second].depth > m_nodes[own->second].depth;
                       });
}

std::vector<std::uint64_t> FlowGraph::entriesAmong(const std::vector<std::uint64_t>& addresses) const {
    std::map<std::uint64_t, std::size_t> deepest;
    int depth = 0;
    for (const std::uint64_t address : addresses) {
        const auto found = m_nodeAt.find(address);
        if (found == m_nodeAt.end() || m_nodes[found->second].order == SIZE_MAX) {
            continue;
        }
        if (m_nodes[found->second].depth > depth) {
            depth = m_nodes[found->second].depth;
            deepest.clear();
        }
        if (m_nodes[found->second].depth == depth) {
            deepest.insert(*found);
        }
    }
    // Follow the forward edges from each candidate, and drop the candidates that they lead to within the
    // loop.
    std::vector<bool> follows(m_nodes.size());
    std::vector<std::size_t> due;
    due.reserve(deepest.size());
    for (const auto& [address, node] : deepest) {
        due.push_back(node);
    }
    while (!due.empty()) {
        const Node& node = m_nodes[due.back()];
        due.pop_back();
        for (const std::size_t successor : node.successors) {
            if (m_nodes[successor].order > node.order && m_nodes[successor].depth >= depth &&
                !follows[successor]) {
                follows[successor] = true;
                due.push_back(successor);
            }
        }
    }
    std::vector<std::uint64_t> entries;
    for (const auto& [address, node] : deepest) {
        if (!follows[node]) {
            entries.push_back(address);
        }
    }
    return entries;
}

} // namespace stopline::expression
