#include "replay/symbols/stack_sample.h"

#include <elfutils/libdwfl.h>

#include <memory>

namespace stopline::replay {

std::vector<CodeAddress> sampleStack(int pid) {
    static constexpr std::size_t kMostFrames = 128;
    Dwfl_Callbacks callbacks{};
    callbacks.find_elf = dwfl_linux_proc_find_elf;
    callbacks.find_debuginfo = [](Dwfl_Module*, void**, const char*, Dwarf_Addr, const char*, const char*,
                                  GElf_Word, char**) { return -1; };
    const auto addFrame = [](Dwfl_Frame* frame, void* data) -> int {
        auto& frames = *static_cast<std::vector<CodeAddress>*>(data);
        Dwarf_Addr address = 0;
        bool interrupted = false;
        if (frames.size() == kMostFrames || !dwfl_frame_pc(frame, &address, &interrupted)) {
            return DWARF_CB_ABORT;
        }
        frames.emplace_back(interrupted ? address + 1 : address);
        return DWARF_CB_OK;
    };
    const std::unique_ptr<Dwfl, decltype(&dwfl_end)> process(dwfl_begin(&callbacks), dwfl_end);
    std::vector<CodeAddress> stack;
    if (process && dwfl_linux_proc_report(process.get(), pid) == 0 &&
        dwfl_report_end(process.get(), nullptr, nullptr) == 0 &&
        dwfl_linux_proc_attach(process.get(), pid, false) == 0) {
        dwfl_getthread_frames(process.get(), pid, addFrame, &stack);
    }
    return stack;
}

} // namespace stopline::replay
