#include "replay/seeker/questions/process_state/runtime_blocks.h"

#include "gdbmi/debuginfo/data_layout.h"
#include "replay/seeker/mechanisms/probe/python_memory.h"

#include <link.h>

namespace stopline::verify {

RuntimeBlocks::RuntimeBlocks(ProcessView& process)
    : m_space(process.space), m_files(process.files), m_runsPython(seek::runsPython(process.space.memory())) {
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
        if (file.own) {
            findGenerated(file);
        }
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

/// These are the locks of critical sections, libomp's tables of threadprivate variables, and Cython's caches.
void RuntimeBlocks::findGenerated(const LoadedFile& file) {
    const debuginfo::ElfFile elf(file.path);
    const Address bias = file.extent.begin - debuginfo::DataLayout::of(elf).begin;
    for (const auto& [name, begin, size] : debuginfo::variablesOf(elf)) {
        const auto has = [&name = name](const char* part) { return name.find(part) != std::string::npos; };
        if (name.starts_with(".gomp_critical_") || name.ends_with(".cache.") ||
            (has("__pyx_") && (has("_dict_version") || has("_dict_cached_value") || has("__pyx_free") ||
                               has("__pyx_code_cache")))) {
            for (Address word = begin / sizeof word * sizeof word; word < begin + size; word += sizeof word) {
                m_generated.insert(bias + word);
            }
        }
    }
}

/// The second word of an object is its type. The type of a type, or of its metaclass, is its own type.
bool RuntimeBlocks::isPythonObject(Range block) const {
    constexpr std::uint64_t kHeaderBytes = 16; // of the collector, and of a managed dictionary
    const auto typeOf = [this](Address object) { return m_space.word(object + sizeof object); };
    for (std::uint64_t offset = 0; offset <= 2 * kHeaderBytes && offset + kHeaderBytes <= block.size();
         offset += kHeaderBytes) {
        const Address type = typeOf(block.begin + offset);
        const Address root = m_space.mappingAt(type) != nullptr ? typeOf(typeOf(type)) : 0;
        if (root != 0 && typeOf(root) == root && m_files.at(root) != nullptr && !m_files.isOwn(root)) {
            return true;
        }
    }
    return false;
}

/// The four words before its aligned part are the address and the size of the block, and those of that part.
bool RuntimeBlocks::isAlignedByLibomp(Range block) const {
    constexpr std::uint64_t kHeaderBytes = 32;
    constexpr std::uint64_t kAlignment = 64;
    const Address part = (block.begin + kHeaderBytes + kAlignment) / kAlignment * kAlignment;
    return block.holds(part) && m_space.word(part - kHeaderBytes) == block.begin &&
           m_space.word(part - kHeaderBytes / 2) == part;
}

bool RuntimeBlocks::isLikely(Range block) const {
    if (m_reached.contains(block.begin) || isAlignedByLibomp(block)) {
        return true;
    }
    // A thread's pool starts with the address of that thread.
    const std::optional<Range> owner = m_space.blockAt(m_space.word(block.begin));
    return owner && isAlignedByLibomp(*owner);
}

bool RuntimeBlocks::isCertain(Range block) const {
    constexpr std::uint64_t kFileMagic = 0xfbad;
    constexpr Range kFileBytes{216, 1024};
    constexpr std::uint64_t kRealMapOffset = sizeof(link_map); // a private member that points to the map
    const bool isLinkMap = block.size() > kFileBytes.end &&
                           m_space.word(block.begin + kRealMapOffset) == block.begin &&
                           m_files.at(m_space.word(block.begin + offsetof(link_map, l_ld))) != nullptr;
    return isLinkMap || (m_runsPython && isPythonObject(block)) || m_ofLibc.contains(block.begin) ||
           (kFileBytes.holds(block.size()) && (m_space.word(block.begin) >> 16 & 0xffff) == kFileMagic);
}

} // namespace stopline::verify
