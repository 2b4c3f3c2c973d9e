#include "replay/seeker/mechanisms/probe/python_memory.h"

#include <algorithm>

namespace stopline::seek {

using trace::PythonControl;

bool runsPython(const process::ProcessMemory& memory) {
    return readControl<std::uint64_t>(memory, offsetof(PythonControl, magic)) == trace::kPythonControlMagic;
}

std::vector<PythonFrame> pythonFramesOf(const process::ProcessMemory& memory) {
    constexpr std::size_t kMostFrames = 1'000'000; // the thread's state is freed when the interpreter ends
    constexpr std::uint64_t kObjectSize = 16;
    const auto layout = readControl<trace::PythonLayout>(memory, offsetof(PythonControl, layout));
    std::vector<PythonFrame> frames;
    layout.forEachFrame(
        readControl<Address>(memory, offsetof(PythonControl, mainThreadState)),
        [&memory](Address address, std::uint64_t size) { return memory.word(address, size); },
        [&](Address frame, Address code) {
            const Address firstLine =
                code + layout.codeFirstLine; // the number of variables follows it since 3.11
            const std::uint64_t slots =
                memory.word(layout.minor < 11 ? frame + kObjectSize : firstLine + 4, 4);
            frames.push_back({frame, layout.frameVariables + slots * sizeof(Address),
                              std::uint32_t(memory.word(firstLine, 4))});
            return frames.size() < kMostFrames;
        });
    std::ranges::reverse(frames);
    return frames;
}

std::optional<SmallBlock> smallBlockAt(const process::ProcessMemory& memory, Address pointer) {
    struct PoolHeader {
        std::uint64_t links[4];
        std::uint32_t arena;
        std::uint32_t sizeClass;
        std::uint32_t nextOffset;
        std::uint32_t lastOffset;
    };
    constexpr std::uint64_t kSizeClasses = 32;
    for (const std::uint64_t poolBytes : {16384, 4096}) { // the second before Python 3.10
        PoolHeader pool{};
        memory.read(pointer / poolBytes * poolBytes, sizeof pool)
            .copy(reinterpret_cast<char*>(&pool), sizeof pool);
        const std::uint64_t size = (std::uint64_t{pool.sizeClass} + 1) * 16;
        if (pool.sizeClass < kSizeClasses && pool.lastOffset == poolBytes - size &&
            pointer % poolBytes >= sizeof pool) {
            const std::uint64_t before = (pointer % poolBytes - sizeof pool) % size;
            return SmallBlock{before, size - before};
        }
    }
    return std::nullopt;
}

} // namespace stopline::seek
