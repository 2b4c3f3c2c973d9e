// Shows gdb a build id in each large file that has debug information but no build id.
//
// gdb caches an index only under a build id, and conda's compilers write none. Its ELF reader gets
// each section header and each note with one call of fread(). So the header of `.comment`, which gdb does not
// use, is turned into that of a note at the start of the file, and the read of that note is answered here.
// The id is a hash of the whole file, read through gdb's own descriptor, so a changed file cannot get an old
// index. The file itself stays as it is. A gdb that reads in another way sees no id, and builds the index
// each time.
#undef _FORTIFY_SOURCE // it defines fread() in the header
#define XXH_INLINE_ALL
#include <xxhash.h>

#include <array>
#include <cstdio>
#include <cstring>
#include <dlfcn.h>
#include <elf.h>
#include <string_view>
#include <sys/stat.h>
#include <unistd.h>

namespace {

constexpr off_t kLeastIndexedBytes = 16 << 20; // as in stopline_init.py

struct IdNote {
    Elf64_Nhdr header{sizeof owner, sizeof prefix + sizeof hash, NT_GNU_BUILD_ID};
    char owner[4] = "GNU";
    char prefix[12] = "content id "; // frames/dwarf.py recognises it
    XXH128_canonical_t hash{};
};

template <typename Value>
bool readAt(int file, Elf64_Off offset, Value& value) {
    return ::pread(file, &value, sizeof value, off_t(offset)) == ssize_t{sizeof value};
}

/// Where the header of `.comment` lies, or 0 if the file gets no id.
Elf64_Off headerToReplace(int file) {
    struct stat status {};
    Elf64_Ehdr elf{};
    Elf64_Shdr names{};
    if (::fstat(file, &status) != 0 || status.st_size < kLeastIndexedBytes || !readAt(file, 0, elf) ||
        std::memcmp(elf.e_ident, ELFMAG, SELFMAG) != 0 || elf.e_ident[EI_CLASS] != ELFCLASS64 ||
        !readAt(file, elf.e_shoff + elf.e_shstrndx * sizeof names, names)) {
        return 0;
    }
    Elf64_Off comment = 0;
    bool hasDebugInformation = false;
    for (unsigned number = 0; number < elf.e_shnum; ++number) {
        Elf64_Shdr section{};
        const Elf64_Off place = elf.e_shoff + number * sizeof section;
        std::array<char, 32> text{};
        if (!readAt(file, place, section) ||
            ::pread(file, text.data(), text.size() - 1, off_t(names.sh_offset + section.sh_name)) < 0) {
            return 0;
        }
        const std::string_view name = text.data();
        if (name == ".note.gnu.build-id") {
            return 0;
        }
        if (name == ".comment") {
            comment = place;
        } else if (name == ".debug_info") {
            hasDebugInformation = true;
        }
    }
    return hasDebugInformation ? comment : 0;
}

void replaceHeader(void* data, std::FILE* stream) {
    Elf64_Shdr section{};
    std::memcpy(&section, data, sizeof section);
    if (section.sh_type != SHT_PROGBITS || section.sh_flags != (SHF_MERGE | SHF_STRINGS)) {
        return;
    }
    const Elf64_Off place = headerToReplace(::fileno(stream));
    if (place == 0 || ::ftello(stream) != off_t(place + sizeof section)) {
        return;
    }
    Elf64_Shdr note{};
    note.sh_name = section.sh_name;
    note.sh_type = SHT_NOTE;
    note.sh_size = sizeof(IdNote);
    note.sh_addralign = alignof(IdNote);
    std::memcpy(data, &note, sizeof note);
}

void replaceNote(void* data, std::FILE* stream) {
    if (std::memcmp(data, ELFMAG, SELFMAG) != 0 || ::ftello(stream) != off_t{sizeof(IdNote)} ||
        headerToReplace(::fileno(stream)) == 0) {
        return;
    }
    XXH3_state_t state{};
    XXH3_128bits_reset(&state);
    std::array<char, 1 << 16> block{};
    off_t offset = 0;
    while (const ssize_t count = ::pread(::fileno(stream), block.data(), block.size(), offset)) {
        if (count < 0) {
            return; // gdb ignores an invalid note
        }
        XXH3_128bits_update(&state, block.data(), std::size_t(count));
        offset += count;
    }
    IdNote note;
    XXH128_canonicalFromHash(&note.hash, XXH3_128bits_digest(&state));
    std::memcpy(data, &note, sizeof note);
}

} // namespace

extern "C" [[gnu::visibility("default")]] std::size_t fread(void* data, std::size_t size, std::size_t count,
                                                            std::FILE* stream) {
    using Read = std::size_t(void*, std::size_t, std::size_t, std::FILE*);
    static const auto next = reinterpret_cast<Read*>(::dlsym(RTLD_NEXT, "fread"));
    const std::size_t done = next(data, size, count, stream);
    if (size * done == sizeof(Elf64_Shdr)) {
        replaceHeader(data, stream);
    } else if (size * done == sizeof(IdNote)) {
        replaceNote(data, stream);
    }
    return done;
}
