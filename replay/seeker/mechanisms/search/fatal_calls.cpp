#include "replay/seeker/mechanisms/search/fatal_calls.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/debuginfo/elf_file.h"

#include <algorithm>

namespace stopline::seek {

FatalCalls::FatalCalls(int pid, Address code) : m_memory(pid) {
    constexpr std::array kPrefixes{"exit",
                                   "_exit",
                                   "abort",
                                   "__assert_fail",
                                   "__stack_chk_fail",
                                   "__cxa_throw",
                                   "MPI_Abort",
                                   "mpi_abort",
                                   "_gfortran_exit",
                                   "_FortranAStop",
                                   "_FortranAExit",
                                   "_gfortran_stop",
                                   "_gfortran_error_stop",
                                   "_gfortran_runtime_error",
                                   "_gfortran_os_error"};
    const std::vector<process::Mapping> mappings = process::mapsOf(pid);
    const auto own = std::ranges::upper_bound(mappings, code, {}, &process::Mapping::end);
    if (own == mappings.end()) {
        return;
    }
    const Address base = std::ranges::find(mappings, own->path, &process::Mapping::path)->begin;
    for (const auto& entry : debuginfo::ElfFile(own->path).imports()) {
        if (std::ranges::any_of(kPrefixes,
                                [&entry](const char* one) { return entry.second.starts_with(one); })) {
            m_slots.insert(entry.first < base ? base + entry.first : entry.first);
        }
    }
}

bool FatalCalls::includes(Address instruction) {
    const flow::Instruction* one = m_code.at(m_memory, instruction);
    if (one == nullptr || one->branch != flow::Instruction::Branch::Call) {
        return false;
    }
    if (one->target() != 0) { // into the linkage table
        one = m_code.at(m_memory, one->target());
        one = one != nullptr && one->arguments.empty() && one->fallsThrough ? m_code.at(m_memory, one->next)
                                                                            : one;
    }
    return one != nullptr && one->access() != nullptr && m_slots.contains(one->access()->constant);
}

expression::FlowGraph graphWithEnds(int pid, const std::map<Address, std::string>& code, Address entry) {
    if (expression::FlowGraph graph(code, entry); graph.hasReturn()) {
        return graph;
    }
    FatalCalls fatal(pid, entry);
    return {code, entry, {}, [&fatal](Address call) { return fatal.includes(call); }};
}

} // namespace stopline::seek
