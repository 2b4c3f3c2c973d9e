#include "replay/seeker/questions/origins/merged_call.h"

#include "gdbmi/debuginfo/merged_calls.h"
#include "replay/seeker/mechanisms/search/code_map.h"

#include <algorithm>
#include <elfutils/libdwfl.h>

namespace stopline::seek {

namespace {

/// The addresses are those of the process.
debuginfo::MergedCalls::Entries entriesOfCall(debuginfo::ProcessImage& files, Address returnAddress) {
    const std::string path = files.fileAt(returnAddress - 1);
    Dwfl_Module* module = files.withDebugInformation(path);
    Dwarf_Addr bias = 0;
    Dwarf* dwarf = module != nullptr ? dwfl_module_getdwarf(module, &bias) : nullptr;
    const debuginfo::ElfFile file(path);
    debuginfo::MergedCalls::Entries entries;
    if (dwarf != nullptr && file.valid()) {
        debuginfo::DwarfLines lines(dwarf);
        for (const auto& [address, line] :
             debuginfo::MergedCalls(file, lines).entriesOf(returnAddress - 1 - bias)) {
            entries.emplace(address + bias, line);
        }
    }
    return entries;
}

} // namespace

std::optional<int> lineOfMergedCall(const HistorySearch& search, const Mark& moment,
                                    const StackFrame& frame) {
    if (frame.function == nullptr || !isOptimisedAt(search.image().files(), frame.code)) {
        return std::nullopt;
    }
    const debuginfo::MergedCalls::Entries entries = entriesOfCall(search.image().files(), frame.pc);
    if (entries.empty()) {
        return std::nullopt;
    }
    // The way to this call begins after the previous one, or at the entry of the function.
    std::set<Address> code{frame.pc, frame.function->entry()};
    for (const auto& [address, line] : entries) {
        code.insert(address);
    }
    const Wanted wanted = search.inFrame(frame, {code.begin(), code.end()});
    const int own = search.image().files().innermostLineAt(frame.pc - 1).line;
    if (std::ranges::any_of(entries, [own](const auto& entry) { return entry.second == own; })) {
        // The code of the entries has been moved before their tests, so the latest one counts.
        const auto found = search.last(moment, wanted);
        const auto entry = found ? entries.find(found->hit.trigger.address) : entries.end();
        return entry != entries.end() && entry->second != own ? std::optional(entry->second) : std::nullopt;
    }
    // One statement can pass through the code of another, so the earliest entry counts.
    std::optional<int> line;
    for (auto found = search.last(moment, wanted); found && entries.contains(found->hit.trigger.address);
         found = search.last(found->moment(), wanted)) {
        line = entries.at(found->hit.trigger.address);
        if (found->hit.trigger.address == frame.pc) {
            break;
        }
    }
    return line;
}

std::optional<int> lineOfMergedArgument(const HistorySearch& search, const Found& found) {
    StackFrame frame = found.stack.front();
    if (frame.function == nullptr || !isOptimisedAt(search.image().files(), frame.code)) {
        return std::nullopt;
    }
    const process::ProcessMemory unpatched(search.replays().roots().back().slot->pid.load());
    CodeMap code;
    const flow::Instruction* next = code.at(unpatched, frame.pc);
    while (next != nullptr && next->branch == flow::Instruction::Branch::None) {
        next = code.at(unpatched, next->next);
    }
    const auto lineAt = [&search](Address one) { return search.image().files().innermostLineAt(one).line; };
    if (next == nullptr || next->branch != flow::Instruction::Branch::Call ||
        lineAt(next->address) != lineAt(frame.code)) {
        return std::nullopt;
    }
    frame.pc = next->next;
    return lineOfMergedCall(search, found.moment(), frame);
}

} // namespace stopline::seek
