#include "replay/seeker/questions/experiment/program_state.h"

#include "replay/seeker/questions/process_state/loaded_files.h"

#include <elf.h>
#include <ranges>

namespace stopline::experiment {

namespace {

template <typename Record>
Record recordAt(verify::AddressSpace& space, seek::Address address) {
    Record record{};
    space.read(address, sizeof record).copy(reinterpret_cast<char*>(&record), sizeof record);
    return record;
}

/// The file's thread-local variables, if they lie directly below `end`.
verify::Range threadLocalsBelow(seek::Address end, verify::AddressSpace& space,
                                const verify::LoadedFile& file) {
    const auto header = recordAt<Elf64_Ehdr>(space, file.extent.begin);
    for (std::size_t i = 0; i < header.e_phnum; ++i) {
        const auto segment =
            recordAt<Elf64_Phdr>(space, file.extent.begin + header.e_phoff + i * sizeof(Elf64_Phdr));
        if (segment.p_type == PT_TLS) {
            const std::uint64_t alignment = std::max<std::uint64_t>(segment.p_align, 1);
            const seek::Address begin = (end - segment.p_memsz) / alignment * alignment;
            return {begin, begin + segment.p_memsz};
        }
    }
    return {end, end};
}

/// The main thread's variables lie among this memory. Below the thread pointer come those of the program, and
/// then those of the preloaded libraries. The latter change at each call, as libc's record of the thread can.
std::vector<verify::Range> mappedData(verify::AddressSpace& space, const verify::LoadedFiles& files,
                                      seek::Address threadPointer) {
    constexpr std::uint64_t kThreadRecordBytes = 2368;
    std::vector<verify::Range> ranges = space.unmanagedParts();
    verify::cutOut(ranges, {threadPointer, threadPointer + kThreadRecordBytes});
    verify::Range locals{threadPointer, threadPointer};
    if (!files.all().empty()) {
        locals = threadLocalsBelow(threadPointer, space, files.all().front());
    }
    for (const verify::LoadedFile& file : std::views::reverse(files.all())) { // the order of loading
        if (verify::fileNameOf(file.path).starts_with("libstopline-")) {
            locals = threadLocalsBelow(locals.begin, space, file);
            verify::cutOut(ranges, locals);
        }
    }
    return ranges;
}

} // namespace

ProgramState::ProgramState(seek::ProgramImage& image, seek::Probe& probe, std::uint64_t mostBytes,
                           Extent extent) {
    constexpr std::size_t kMostFrames = 256;
    verify::AddressSpace space(probe.tracee().pid());
    const verify::LoadedFiles files(probe.tracee().pid(), space);
    isComplete = files.blindSpot().empty();
    const auto add = [&](verify::Range range) {
        if (range.size() > mostBytes) {
            isComplete = false;
            return;
        }
        mostBytes -= range.size();
        cells.push_back({range.begin, probe.memory().read(range.begin, range.size())});
    };

    const debuginfo::ThreadState thread{probe.registers().inDwarfOrder(),
                                        [&probe](seek::Address at) { return probe.memory().word(at); }};
    verify::Range stack;
    seek::Address sp = probe.registers().sp() - processor::kRedZone;
    for (const debuginfo::FrameState& frame : image.files().frameStates(thread, kMostFrames)) {
        if (image.functionAt(frame.code) != nullptr && frame.cfa != UINT64_MAX) {
            stack = {registers.empty() ? sp : stack.begin, frame.cfa};
            registers = registers.empty() ? frame.registers : registers;
        }
        sp = frame.cfa;
    }
    add(stack);
    for (const verify::LoadedFile& file : files.all()) {
        std::ranges::for_each(file.variables, add);
        std::ranges::for_each(file.runtimeData, add);
    }
    std::ranges::for_each(space.blocks(), add);
    if (extent == Extent::Whole) {
        std::ranges::for_each(mappedData(space, files, probe.registers().threadPointer()), add);
    }
}

std::vector<seek::Address> ProgramState::differences(const ProgramState& other, std::size_t most) const {
    constexpr std::size_t kWord = 4;
    std::vector<seek::Address> found;
    for (std::size_t i = 0; i < std::max(cells.size(), other.cells.size()) && found.size() < most; ++i) {
        if (i >= std::min(cells.size(), other.cells.size()) ||
            cells[i].bytes.size() != other.cells[i].bytes.size()) {
            found.push_back((i < cells.size() ? cells : other.cells)[i].address);
        } else if (const std::string& bytes = cells[i].bytes; bytes != other.cells[i].bytes) {
            for (std::size_t at = 0; at < bytes.size() && found.size() < most; at += kWord) {
                if (bytes.compare(at, kWord, other.cells[i].bytes, at, kWord) != 0) {
                    found.push_back(cells[i].address + at);
                }
            }
        }
    }
    return found;
}

} // namespace stopline::experiment
