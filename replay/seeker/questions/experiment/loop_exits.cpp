#include "replay/seeker/questions/experiment/loop_exits.h"

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/fatal_calls.h"

#include <algorithm>
#include <ranges>

namespace stopline::experiment {

std::vector<std::uint64_t> guardsOfExits(const expression::FlowGraph& graph,
                                         const expression::FlowGraph::Loop& loop, int pid) {
    seek::FatalCalls fatal(pid, loop.header);
    const process::ProcessMemory memory(pid);
    seek::CodeMap code;
    const auto is = [&](seek::Address address, flow::Instruction::Branch branch) {
        const flow::Instruction* one = code.at(memory, address);
        return one != nullptr && one->branch == branch;
    };
    const auto returns = [&is](seek::Address one) { return is(one, flow::Instruction::Branch::Return); };
    const auto goesOn = [&](seek::Address from, seek::Address to) {
        return !loop.body.contains(to) && !fatal.includes(from);
    };
    std::vector<seek::Address> found;
    std::ranges::copy_if(loop.exits, std::back_inserter(found), [&](seek::Address exit) {
        return std::ranges::any_of(graph.reachedFrom(exit, goesOn), returns);
    });
    std::multimap<int, seek::Address> guards;
    for (seek::Address at : found) {
        for (int distance = 0; at != loop.header && loop.body.contains(at);) {
            at = graph.dominatorOf(at);
            if (is(at, flow::Instruction::Branch::Jump) && code.at(memory, at)->fallsThrough &&
                std::ranges::count(loop.exits, at) == 0) {
                guards.emplace(++distance, at);
            }
        }
    }
    std::ranges::copy(guards | std::views::values, std::back_inserter(found));
    return found;
}

} // namespace stopline::experiment
