#include "replay/seeker/experiment/loop_exits.h"

#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/process_maps.h"
#include "replay/seeker/search/code_map.h"

#include <algorithm>
#include <ranges>

namespace stopline::experiment {

namespace {

/// A FlowGraph lets every call return, and so leads from a call of exit into whatever code follows it.
class FatalCalls {
  public:
    /// For the file that has this code.
    FatalCalls(int pid, seek::Address code) : m_memory(pid) {
        constexpr std::array kPrefixes{"exit",
                                       "_exit",
                                       "abort",
                                       "__assert_fail",
                                       "__stack_chk_fail",
                                       "__cxa_throw",
                                       "MPI_Abort",
                                       "mpi_abort",
                                       "_gfortran_stop",
                                       "_gfortran_error_stop",
                                       "_gfortran_runtime_error",
                                       "_gfortran_os_error"};
        const std::vector<debuginfo::Mapping> mappings = debuginfo::mapsOf(pid);
        const auto own = std::ranges::upper_bound(mappings, code, {}, &debuginfo::Mapping::end);
        if (own == mappings.end()) {
            return;
        }
        const seek::Address base = std::ranges::find(mappings, own->path, &debuginfo::Mapping::path)->begin;
        for (const auto& entry : debuginfo::ElfFile(own->path).imports()) {
            if (std::ranges::any_of(kPrefixes,
                                    [&entry](const char* one) { return entry.second.starts_with(one); })) {
                m_slots.insert(entry.first < base ? base + entry.first : entry.first);
            }
        }
    }

    [[nodiscard]] bool is(seek::Address address, flow::Instruction::Branch branch) {
        const flow::Instruction* one = m_code.at(m_memory, address);
        return one != nullptr && one->branch == branch;
    }

    [[nodiscard]] bool isFork(seek::Address address) {
        return is(address, flow::Instruction::Branch::Jump) && m_code.at(m_memory, address)->fallsThrough;
    }

    [[nodiscard]] bool includes(seek::Address address) {
        const flow::Instruction* one =
            is(address, flow::Instruction::Branch::Call) ? m_code.at(m_memory, address) : nullptr;
        if (one != nullptr && one->target() != 0) { // into the linkage table
            one = m_code.at(m_memory, one->target());
            one = one != nullptr && one->arguments.empty() && one->fallsThrough
                      ? m_code.at(m_memory, one->next)
                      : one;
        }
        return one != nullptr && one->access() != nullptr && m_slots.contains(one->access()->constant);
    }

  private:
    seek::ProcessMemory m_memory;
    seek::CodeMap m_code;
    std::set<seek::Address> m_slots;
};

} // namespace

std::vector<std::uint64_t> guardsOfExits(const expression::FlowGraph& graph,
                                         const expression::FlowGraph::Loop& loop, int pid) {
    FatalCalls fatal(pid, loop.header);
    const auto returns = [&fatal](seek::Address one) {
        return fatal.is(one, flow::Instruction::Branch::Return);
    };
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
            if (fatal.isFork(at) && std::ranges::count(loop.exits, at) == 0) {
                guards.emplace(++distance, at);
            }
        }
    }
    std::ranges::copy(guards | std::views::values, std::back_inserter(found));
    return found;
}

} // namespace stopline::experiment
