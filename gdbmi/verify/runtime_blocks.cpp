#include "gdbmi/verify/runtime_blocks.h"

#include <link.h>

namespace stopline::verify {

RuntimeBlocks::RuntimeBlocks(ProcessView& process) : m_space(process.space), m_files(process.files) {
    constexpr std::uint64_t kLargestSmallBlock = 1024;
    std::vector<Range> pending;
    const auto follow = [&](Range from, bool isLibc) {
        for (Address slot = from.begin; slot + sizeof slot <= from.end; slot += sizeof slot) {
            const Address pointer = m_space.word(slot);
            const std::optional<Range> block = m_space.blockAt(pointer);
            if (!block || block->begin != pointer) {
                continue;
            }
            if (isLibc) {
                m_ofLibc.insert(pointer);
            }
            if (block->size() <= kLargestSmallBlock && m_reached.insert(pointer).second) {
                pending.push_back(*block);
            }
        }
    };
    for (const LoadedFile& file : process.files.all()) {
        for (const Range section : file.runtimeData) {
            follow(section, fileNameOf(file.path).starts_with("libc."));
        }
    }
    while (!pending.empty()) {
        const Range block = pending.back();
        pending.pop_back();
        follow(block, false);
    }
}

bool RuntimeBlocks::isCertain(Range block) const {
    constexpr std::uint64_t kFileMagic = 0xfbad;
    constexpr Range kFileBytes{216, 1024};
    constexpr std::uint64_t kRealMapOffset = sizeof(link_map); // a private member that points to the map
    const bool isLinkMap = block.size() > kFileBytes.end &&
                           m_space.word(block.begin + kRealMapOffset) == block.begin &&
                           m_files.at(m_space.word(block.begin + offsetof(link_map, l_ld))) != nullptr;
    return isLinkMap || m_ofLibc.contains(block.begin) ||
           (kFileBytes.holds(block.size()) && (m_space.word(block.begin) >> 16 & 0xffff) == kFileMagic);
}

} // namespace stopline::verify
