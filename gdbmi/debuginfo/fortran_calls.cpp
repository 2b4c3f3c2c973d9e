#include "gdbmi/debuginfo/fortran_calls.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/source/source_file.h"

#include <algorithm>

namespace stopline::debuginfo {

namespace {

/// "mpi_wait" for "mpi_wait_" and "mpi_wait_f08_".
std::string subroutineName(std::string symbol) {
    symbol.resize(std::min(symbol.find("_f08"), symbol.find_last_not_of('_') + 1));
    return symbol.starts_with("mpi_") ? symbol : std::string();
}

} // namespace

std::string FortranCalls::calleeOf(std::string_view code, std::uint64_t end) {
    const std::uint64_t slot = processor::importSlot(code, end, std::bind_front(&ElfFile::bytesAt, &m_file));
    if (slot != 0 && !m_imports) {
        m_imports = m_file.imports();
    }
    return slot != 0 && m_imports->contains(slot) ? m_imports->at(slot) : std::string();
}

std::string FortranCalls::calleeAt(std::uint64_t address) {
    const std::uint64_t size = processor::kLongestInstruction;
    return calleeOf(m_file.bytesAt(address + 1 - size, size), address + 1);
}

const FortranSource& FortranCalls::sourceOf(const std::string& path) {
    const auto known = m_sources.find(path);
    return (known != m_sources.end() ? known : m_sources.emplace(path, FortranSource::read(path)).first)
        ->second;
}

void FortranCalls::correctLine(std::uint64_t address, CodeLine& place) {
    const std::string symbol = source::isFortranFile(place.file) ? calleeAt(address) : std::string();
    const std::string name = subroutineName(symbol);
    if (name.empty() || sourceOf(place.file).mentions(place.line, name)) {
        return;
    }
    std::vector<int> lines = sourceOf(place.file).callsFrom(place.line, name);
    if (lines.empty()) { // A procedure with allocatable variables lends its last line.
        lines = sourceOf(place.file).callsBefore(place.line, name);
    }
    if (lines.size() < 2) {
        place.line = lines.empty() ? place.line : lines.front();
        return;
    }
    // Unoptimised code follows the source. So it is one of the calls after the last line that is right.
    const DwarfLines::LineRun run = m_lines.runAt(address);
    const std::string code = m_file.bytesAt(run.begin, address - run.begin);
    auto chosen = std::ranges::upper_bound(lines, run.lineBefore);
    for (std::size_t end = 1; end <= code.size() && chosen != lines.end(); ++end) {
        if (calleeOf(std::string_view(code).substr(0, end), run.begin + end) == symbol) {
            ++chosen;
        }
    }
    place.approximate = run.optimised || chosen == lines.end();
    place.line = chosen != lines.end() ? *chosen : lines.back();
}

void FortranCalls::correctStop(std::uint64_t address, CodeLine& place) {
    if (!source::isFortranFile(place.file)) {
        return;
    }
    const std::string code = m_file.bytesAt(address, processor::kLongestInstruction);
    std::uint64_t lastByte = address;
    for (std::size_t size = 1; size <= code.size() && calleeAt(lastByte).empty(); ++size) {
        const std::string_view bytes = std::string_view(code).substr(0, size);
        // A call that is whole without the first byte begins later.
        if (!calleeOf(bytes, address + size).empty() && calleeOf(bytes.substr(1), address + size).empty()) {
            lastByte = address + size - 1;
        }
    }
    CodeLine corrected = place;
    correctLine(lastByte, corrected);
    if (corrected.line != place.line && !corrected.approximate && !m_lines.runAt(address).optimised) {
        place = corrected;
    }
}

std::optional<WrittenCall> FortranCalls::writtenCall(std::uint64_t address, const CodeLine& place) {
    const std::string symbol = source::isFortranFile(place.file) ? calleeAt(address) : std::string();
    const std::string name =
        symbol.find("_f08") == std::string::npos ? subroutineName(symbol) : std::string();
    const auto arguments = name.empty() ? std::nullopt : sourceOf(place.file).argumentCount(place.line, name);
    return arguments ? std::optional(WrittenCall{name, *arguments}) : std::nullopt;
}

} // namespace stopline::debuginfo
