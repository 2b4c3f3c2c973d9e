#include "replay/seeker/mechanisms/lines/call_lines.h"

#include "gdbmi/debuginfo/fortran_calls.h"
#include "replay/seeker/mechanisms/lines/misplaced_rows.h"

#include <elfutils/libdwfl.h>

namespace stopline::seek {

std::vector<CallLine> callsAtOtherLines(ProgramImage& image, const Function& function) {
    const std::string path = image.files().fileAt(function.begin);
    const debuginfo::ElfFile file(path);
    Dwfl_Module* module = image.files().withDebugInformation(path);
    Dwarf_Addr bias = 0;
    Dwarf* dwarf = module != nullptr ? dwfl_module_getdwarf(module, &bias) : nullptr;
    if (dwarf == nullptr || !file.valid()) {
        return {};
    }
    debuginfo::DwarfLines lines(dwarf);
    debuginfo::FortranCalls calls(file, lines);
    std::vector<CallLine> found;
    for (const flow::Instruction& one : instructionsInFile(image, function.begin, function.end)) {
        if (one.branch != flow::Instruction::Branch::Call) {
            continue;
        }
        const Row& row = function.rowAt(one.address);
        debuginfo::CodeLine place;
        place.file = *row.file;
        place.line = row.line;
        calls.correctLine(one.next - 1 - bias, place);
        if (place.line != row.line && !place.approximate) {
            found.push_back({.begin = one.address, .end = one.next, .line = place.line});
        }
    }
    return found;
}

} // namespace stopline::seek
