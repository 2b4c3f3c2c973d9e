#include "gdbmi/debuginfo/build_identity.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <gelf.h>
#include <optional>
#include <unistd.h>
#include <vector>

namespace stopline::debuginfo {

namespace {

struct FilePart {
    std::uint64_t offset = 0;
    std::uint64_t bytes = 0;
};

std::optional<FilePart> lineTableOf(Elf* elf) {
    std::size_t names = 0;
    if (elf_getshdrstrndx(elf, &names) != 0) {
        return std::nullopt;
    }
    GElf_Shdr header;
    for (Elf_Scn* section = nullptr; (section = elf_nextscn(elf, section)) != nullptr;) {
        const char* name =
            gelf_getshdr(section, &header) != nullptr ? elf_strptr(elf, names, header.sh_name) : nullptr;
        if (name != nullptr && std::string_view(name) == ".debug_line") {
            return FilePart{header.sh_offset, header.sh_size};
        }
    }
    return std::nullopt;
}

std::vector<FilePart> loadedPartsOf(Elf* elf) {
    std::vector<FilePart> parts;
    GElf_Phdr segment;
    for (int index = 0; gelf_getphdr(elf, index, &segment) != nullptr; ++index) {
        if (segment.p_type == PT_LOAD) {
            // The file's header tells where the sections lie, which changes with any debug information.
            const std::uint64_t header =
                segment.p_offset == 0 ? std::min<std::uint64_t>(sizeof(GElf_Ehdr), segment.p_filesz) : 0;
            parts.push_back({segment.p_offset + header, segment.p_filesz - header});
        }
    }
    return parts;
}

/// Returns false if the file ends before the part does.
bool addToHash(XXH3_state_t& hash, int descriptor, FilePart part) {
    constexpr std::size_t kBlockBytes = 1 << 16;
    std::vector<char> block(kBlockBytes);
    while (part.bytes > 0) {
        const ssize_t count =
            ::pread(descriptor, block.data(), std::min<std::uint64_t>(part.bytes, block.size()),
                    static_cast<off_t>(part.offset));
        if (count <= 0) {
            return false;
        }
        XXH3_128bits_update(&hash, block.data(), static_cast<std::size_t>(count));
        part.offset += static_cast<std::uint64_t>(count);
        part.bytes -= static_cast<std::uint64_t>(count);
    }
    return true;
}

} // namespace

std::string buildOf(const ElfFile& file) {
    if (std::string id = file.buildId(); !id.empty() || file.kind() != ElfFile::Kind::Program) {
        return id;
    }
    const std::optional<FilePart> lines = lineTableOf(file.handle());
    if (!lines) {
        return {};
    }
    std::vector<FilePart> parts = loadedPartsOf(file.handle());
    parts.push_back(*lines);
    XXH3_state_t state{};
    XXH3_128bits_reset(&state);
    if (!std::ranges::all_of(parts,
                             [&](FilePart part) { return addToHash(state, file.descriptor(), part); })) {
        return {};
    }
    const XXH128_hash_t hash = XXH3_128bits_digest(&state);
    std::array<char, sizeof "-content" + 2 * sizeof hash> text{};
    std::snprintf(text.data(), text.size(), "%016" PRIx64 "%016" PRIx64 "-content", hash.high64, hash.low64);
    return text.data();
}

bool fitsBuild(const ElfFile& file, std::string_view build) {
    return build.empty() ? file.buildId().empty() : buildOf(file) == build;
}

} // namespace stopline::debuginfo
