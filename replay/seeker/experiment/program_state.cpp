#include "replay/seeker/experiment/program_state.h"

#include "replay/seeker/process_state/loaded_files.h"

namespace stopline::experiment {

ProgramState::ProgramState(seek::ProgramImage& image, seek::Probe& probe, std::uint64_t mostBytes) {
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
