#include "gdbmi/agent/program/images/memory_saver.h"

#include "gdbmi/agent/host/image_needs.h"
#include "gdbmi/agent/program/images/image_error.h"
#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/process_maps.h"

#include <algorithm>
#include <cstring>
#include <elf.h>
#include <fcntl.h>
#include <fstream>
#include <map>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// An entry of /proc/PID/smaps.
struct SavedMapping : debuginfo::Mapping {
    bool readable = false;
    bool hasOwnPages = false;
    std::string flags;
};

std::vector<SavedMapping> readDetailedMaps(const std::string& path) {
    std::vector<SavedMapping> mappings;
    std::ifstream file(path);
    for (std::string line; std::getline(file, line);) {
        const std::string_view name = std::string_view(line).substr(0, line.find(' '));
        if (!name.ends_with(':')) {
            const std::vector<debuginfo::Mapping> parsed = debuginfo::parseMaps(line + '\n');
            if (parsed.empty()) {
                throw ImageError("its memory map has an unknown form: " + line);
            }
            mappings.push_back({parsed.front(), line[name.size() + 1] == 'r', false, {}});
        } else if (mappings.empty()) {
            continue;
        } else if (name == "VmFlags:") {
            mappings.back().flags = line + ' ';
        } else if (name == "Anonymous:" || name == "Swap:" || name.ends_with("_Hugetlb:")) {
            mappings.back().hasOwnPages = mappings.back().hasOwnPages || !line.ends_with(" 0 kB");
        }
    }
    return mappings;
}

void clearCodeSections(std::string& elf) {
    Elf64_Ehdr header{};
    std::memcpy(&header, elf.data(), std::min(sizeof header, elf.size()));
    for (std::size_t i = 0, at = header.e_shoff; i < header.e_shnum && at + sizeof(Elf64_Shdr) <= elf.size();
         ++i, at += sizeof(Elf64_Shdr)) {
        Elf64_Shdr section{};
        std::memcpy(&section, elf.data() + at, sizeof section);
        if ((section.sh_flags & SHF_EXECINSTR) != 0 && section.sh_offset + section.sh_size <= elf.size()) {
            std::fill_n(elf.data() + section.sh_offset, section.sh_size, '\0');
        }
    }
}

/// The vDSO's code fits only the running kernel, and libc keeps pointers to it. So the image gets a copy
/// without that code, whose functions make system calls.
std::string portableVdso(std::string bytes) {
    static const std::map<std::string_view, long> kCalls{
        {"clock_gettime", SYS_clock_gettime}, {"clock_getres", SYS_clock_getres}, {"time", SYS_time},
        {"gettimeofday", SYS_gettimeofday},   {"getrandom", SYS_getrandom},       {"getcpu", SYS_getcpu}};
    debuginfo::FileDescriptor copy(::memfd_create("stopline-vdso", MFD_CLOEXEC));
    if (::write(copy.get(), bytes.data(), bytes.size()) != std::ssize(bytes)) {
        throw ImageError::ofSystem("its vDSO cannot be copied");
    }
    const std::vector<debuginfo::FunctionSymbol> functions = debuginfo::ElfFile(std::move(copy)).functions();
    clearCodeSections(bytes);
    bool hasClock = false;
    for (const debuginfo::FunctionSymbol& function : functions) {
        constexpr std::string_view kPrefix = "__vdso_";
        const std::string_view name = function.name;
        const auto call = kCalls.find(name.substr(name.starts_with(kPrefix) ? kPrefix.size() : 0));
        if (call == kCalls.end()) {
            continue;
        }
        const std::string code = processor::systemCallFunction(call->second);
        const auto isInTheWay = [&](const debuginfo::FunctionSymbol& other) {
            return other.begin > function.begin && other.begin < function.begin + code.size();
        };
        if (function.begin + code.size() > bytes.size() || std::ranges::any_of(functions, isInTheWay)) {
            throw ImageError("the kernel's vDSO has no room to redirect " + function.name);
        }
        bytes.replace(function.begin, code.size(), code);
        hasClock = hasClock || call->second == SYS_clock_gettime;
    }
    if (!hasClock) {
        throw ImageError("the kernel's vDSO has an unknown form");
    }
    return bytes;
}

class MemorySaver {
  public:
    MemorySaver(pid_t process, const OwnLibraries& own, CheckpointImage& image,
                const std::function<void(std::string_view)>& sink)
        : m_process(process), m_folder("/proc/" + std::to_string(process)), m_own(own), m_image(image),
          m_sink(sink), m_memory(::open((m_folder + "/mem").c_str(), O_RDONLY | O_CLOEXEC)),
          m_pageMap(::open((m_folder + "/pagemap").c_str(), O_RDONLY | O_CLOEXEC)) {
        if (!m_memory.valid() || !m_pageMap.valid()) {
            throw ImageError::ofSystem("the memory of its checkpoint cannot be opened");
        }
    }

    void save() {
        for (const SavedMapping& mapping : readDetailedMaps(m_folder + "/smaps")) {
            if (mapping.path != "[vsyscall]" &&
                mapping.begin - m_image.entry.control >= m_image.controlBytes) {
                saveMapping(mapping);
            }
        }
    }

  private:
    enum class Contents : std::uint8_t {
        None,     ///< only the addresses stay reserved
        OwnPages, ///< those that the process has written
        File,     ///< the same, over a file that the restoring host must have
        Whole,
    };
    static constexpr std::uint64_t kBlockBytes = 256 * kImagePageBytes;

    [[nodiscard]] Contents contentsOf(const SavedMapping& mapping) const {
        constexpr off_t kMostCopiedFileBytes = 16 << 20;
        if (mapping.path.starts_with("[vvar")) {
            return Contents::None;
        }
        if (!mapping.isFile() || (mapping.path == "/dev/zero" && !mapping.shared)) {
            return mapping.shared ? Contents::None : Contents::OwnPages;
        }
        if (!m_own.sourceOf(mapping.path).empty()) {
            return Contents::File;
        }
        struct stat status {};
        const bool exists = ::stat(mapping.path.c_str(), &status) == 0;
        // A replay maps its control block and its log anew.
        if (exists ? !S_ISREG(status.st_mode)
                   : mapping.shared && mapping.path.find("stopline") != std::string::npos) {
            return Contents::None;
        }
        // gdb reads symbols by the path, so a library must be the same even if its bytes were in the image.
        if (exists && (debuginfo::ElfFile(mapping.path).valid() ||
                       (!mapping.deleted && status.st_size > kMostCopiedFileBytes))) {
            return Contents::File;
        }
        return mapping.readable ? Contents::Whole : Contents::OwnPages;
    }

    std::uint64_t fileOf(const SavedMapping& mapping) {
        const auto known = std::ranges::find(m_image.files, mapping.path, &ImageFile::path);
        if (known != m_image.files.end()) {
            return static_cast<std::uint64_t>(known - m_image.files.begin());
        }
        std::string source = m_own.sourceOf(mapping.path);
        if (source.empty()) {
            source = mapping.deleted ? debuginfo::pathOfDeleted(m_process, mapping) : mapping.path;
        }
        m_image.files.push_back({mapping.path, fileIdentity(source)});
        return m_image.files.size() - 1;
    }

    void saveMapping(const SavedMapping& mapping) {
        const Contents contents = contentsOf(mapping);
        ImageRegion& region = m_image.regions.emplace_back();
        region.range = {mapping.begin, mapping.end};
        region.noReserve = contents == Contents::None || mapping.flags.find(" nr ") != std::string::npos;
        if (contents == Contents::None) {
            return;
        }
        region.protection = (mapping.readable ? PROT_READ : 0) | (mapping.writable ? PROT_WRITE : 0) |
                            (mapping.executable ? PROT_EXEC : 0);
        region.growsDown = mapping.flags.find(" gd ") != std::string::npos;
        if (contents == Contents::File) {
            region.file = fileOf(mapping);
            region.offset = mapping.offset;
        }
        if (mapping.path == "[vdso]") {
            addPages(mapping.begin, portableVdso(std::string(readAll(region.range))));
            return;
        }
        for (ImageRange block{mapping.begin, 0}; block.begin < mapping.end; block.begin = block.end) {
            block.end = std::min(block.begin + kBlockBytes, mapping.end);
            if (contents == Contents::Whole) {
                addPages(block.begin, read(block)); // a mapping can be longer than its file
            } else if (mapping.hasOwnPages) {
                saveOwnPages(block);
            } else {
                break;
            }
        }
    }

    void saveOwnPages(ImageRange block) {
        constexpr std::uint64_t kPresent = std::uint64_t{1} << 63;
        constexpr std::uint64_t kSwapped = std::uint64_t{1} << 62;
        constexpr std::uint64_t kOfFile = std::uint64_t{1} << 61;
        constexpr std::uint64_t kGuard = std::uint64_t{1} << 58; // counts as swapped, and cannot be read
        std::vector<std::uint64_t> pages(block.bytes() / kImagePageBytes);
        const std::size_t bytes = pages.size() * sizeof pages[0];
        if (::pread(m_pageMap.get(), pages.data(), bytes,
                    static_cast<off_t>(block.begin / kImagePageBytes * sizeof pages[0])) != ssize_t(bytes)) {
            throw ImageError("its checkpoint has ended while it was read");
        }
        const auto isOwn = [](std::uint64_t page) {
            return (page & (kPresent | kSwapped)) != 0 && (page & (kOfFile | kGuard)) == 0;
        };
        const auto addressOf = [&](auto page) {
            return block.begin + static_cast<std::uint64_t>(page - pages.begin()) * kImagePageBytes;
        };
        for (auto first = std::ranges::find_if(pages, isOwn); first != pages.end();) {
            const auto last = std::find_if_not(first, pages.end(), isOwn);
            addPages(addressOf(first), readAll({addressOf(first), addressOf(last)}));
            first = std::find_if(last, pages.end(), isOwn);
        }
    }

    /// Valid until the next call.
    std::string_view read(ImageRange range) {
        m_buffer.resize(std::max<std::size_t>(m_buffer.size(), range.bytes()));
        const ssize_t got = ::pread(m_memory.get(), m_buffer.data(), range.bytes(), off_t(range.begin));
        return {m_buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))};
    }

    std::string_view readAll(ImageRange range) {
        const std::string_view bytes = read(range);
        if (bytes.size() != range.bytes()) {
            throw ImageError("the memory of its checkpoint cannot be read completely");
        }
        return bytes;
    }

    /// Adds to the last region. Pages of zeros are left out unless a file lies below them.
    void addPages(std::uint64_t address, std::string_view bytes) {
        static const std::string kZeros(kImagePageBytes, '\0');
        const ImageRegion& region = m_image.regions.back();
        for (; bytes.size() >= kImagePageBytes;
             bytes.remove_prefix(kImagePageBytes), address += kImagePageBytes) {
            const std::string_view page = bytes.substr(0, kImagePageBytes);
            if (region.file == ImageRegion::kNoFile && page == kZeros) {
                continue;
            }
            if (m_image.runs.empty() || m_image.runs.back().end != address || address == region.range.begin) {
                m_image.runs.push_back({address, address});
            }
            m_image.runs.back().end += kImagePageBytes;
            m_sink(page);
        }
    }

    pid_t m_process;
    std::string m_folder;
    const OwnLibraries& m_own;
    CheckpointImage& m_image;
    const std::function<void(std::string_view)>& m_sink;
    debuginfo::FileDescriptor m_memory;
    debuginfo::FileDescriptor m_pageMap;
    std::string m_buffer;
};

} // namespace

void saveMemory(pid_t process, const OwnLibraries& own, CheckpointImage& image,
                const std::function<void(std::string_view)>& sink) {
    MemorySaver(process, own, image, sink).save();
}

} // namespace stopline::agent
