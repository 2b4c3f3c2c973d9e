#include "replay/agent/images/memory_saver.h"

#include "gdbmi/base/process/mapping_details.h"
#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/agent/images/existing_pages.h"
#include "replay/agent/images/image_error.h"
#include "replay/protocol/host/image_needs.h"

#include <algorithm>
#include <cstring>
#include <elf.h>
#include <fcntl.h>
#include <filesystem>
#include <map>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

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
    FileDescriptor copy(::memfd_create("stopline-vdso", MFD_CLOEXEC));
    if (::write(copy.get(), bytes.data(), bytes.size()) != std::ssize(bytes)) {
        throw ImageError::ofSystem("its vDSO cannot be copied");
    }
    const std::vector<debuginfo::FunctionSymbol> functions = debuginfo::ElfFile(std::move(copy)).functions();
    const std::size_t signalReturn = bytes.find(processor::kVdsoSignalReturn);
    clearCodeSections(bytes);
    if (signalReturn != std::string::npos) { // a handler that is running returns there
        bytes.replace(signalReturn, processor::kVdsoSignalReturn.size(), processor::kVdsoSignalReturn);
    }
    bool hasClock = false;
    for (const debuginfo::FunctionSymbol& function : functions) {
        const std::string_view prefix = processor::kVdsoPrefix;
        const std::string_view name = function.name;
        const auto call = kCalls.find(name.substr(name.starts_with(prefix) ? prefix.size() : 0));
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

/// MPI's transports map a segment of each rank on the host. The program has no data there.
bool isTransportSegment(const std::string& path) {
    constexpr std::string_view kNames[] = {"vader_segment", "sm_segment",     "ucx_shm",
                                           "psm",           "memfd:stopline", "stopline-"};
    const std::string name = std::filesystem::path(path).filename();
    return path.find("/pmix") != std::string::npos ||
           std::ranges::any_of(kNames, [&name](std::string_view start) { return name.starts_with(start); });
}

/// Decides which pages an image has.
class MemorySurvey {
  public:
    MemorySurvey(const MemorySaver& memory, const OwnLibraries& own, CheckpointImage& image,
                 StoppedRank* stopped = nullptr)
        : m_memory(memory), m_own(own), m_image(image), m_existing(memory.pid(), stopped, image),
          m_pageMap(memory.pid()) {
        if (!m_pageMap.valid()) {
            throw ImageError::ofSystem("its memory cannot be opened");
        }
    }

    /// Returns the place of the vDSO.
    ImageRange run() {
        ImageRange vdso;
        for (const process::DetailedMapping& mapping : readDetailedMaps(m_memory.pid())) {
            if (mapping.path == "[vdso]") {
                vdso = {mapping.begin, mapping.end};
            } else if (mapping.path == "[heap]" && m_image.isFinalState()) {
                m_image.entry.programBreak = mapping.end;
            }
            if (mapping.path != "[vsyscall]" &&
                mapping.begin - m_image.entry.control >= m_image.controlBytes) {
                addMapping(mapping);
            }
        }
        return vdso;
    }

    /// For the parent of the process that the image describes. Returns the mappings that it has added.
    std::vector<ImageRange> addExcluded() {
        const std::vector<ImageRegion> ofChild = m_image.regions;
        const auto beginOf = [](const ImageRegion& region) { return region.range.begin; };
        std::vector<ImageRange> added;
        for (const process::DetailedMapping& mapping : readDetailedMaps(m_memory.pid())) {
            // The child can have used the addresses for mappings of its own.
            const auto after = std::ranges::lower_bound(ofChild, mapping.end, {}, beginOf);
            const bool isFree = after == ofChild.begin() || std::prev(after)->range.end <= mapping.begin;
            if (mapping.flags.find(" dc ") == std::string::npos || mapping.shared) {
                continue;
            }
            if (!isFree) {
                throw ImageError("its fork has reused the addresses of memory that is excluded from forks");
            }
            addMapping(mapping);
            added.push_back({mapping.begin, mapping.end});
        }
        std::ranges::sort(m_image.regions, {}, beginOf);
        std::ranges::sort(m_image.runs, {}, &ImageRange::begin);
        return added;
    }

    /// For that parent too. The child has empty mappings at these addresses.
    void addLent(const LentMemory& lent) {
        const auto endOf = [](const ImageRegion& region) { return region.range.end; };
        for (const LentMemory::Part& part : lent.parts()) {
            const auto region = std::ranges::upper_bound(m_image.regions, part.range.begin, {}, endOf);
            if (region == m_image.regions.end() || part.range.begin < region->range.begin ||
                part.range.end > region->range.end) {
                throw ImageError("its fork has no place for its shared memory");
            }
            const std::size_t firstRun = m_image.runs.size();
            forEachBlock(part.range, [&](ImageRange block) {
                std::vector<std::uint64_t> pages = allPages(block);
                removeEmptyPages(pages, true);
                addRuns(pages, firstRun);
            });
        }
        std::ranges::sort(m_image.runs, {}, &ImageRange::begin);
    }

  private:
    enum class Contents : std::uint8_t {
        None,     ///< only the addresses stay reserved
        OwnPages, ///< those that the process has written
        File,     ///< the same, over a file that the restoring host must have
        Whole,
    };
    static constexpr std::uint64_t kBlockPages = 512;
    static constexpr off_t kMostCopiedFileBytes = 16 << 20;

    /// A checkpoint has private copies of these, but the live process shares them.
    [[nodiscard]] static Contents contentsOfShared(const process::DetailedMapping& mapping) {
        const bool isDevice = mapping.flags.find(" io ") != std::string::npos ||
                              mapping.flags.find(" pf ") != std::string::npos;
        if (!mapping.readable || !mapping.isFile() || isDevice || isTransportSegment(mapping.path)) {
            return Contents::None;
        }
        struct stat status {};
        if (mapping.deleted || mapping.path.starts_with("/dev/shm/") ||
            ::stat(mapping.path.c_str(), &status) != 0) {
            return Contents::Whole;
        }
        const bool isSmall = mapping.end - mapping.begin <= std::uint64_t{kMostCopiedFileBytes};
        return S_ISREG(status.st_mode) && isSmall ? Contents::Whole : Contents::None;
    }

    [[nodiscard]] Contents contentsOf(const process::DetailedMapping& mapping) const {
        if (mapping.path.starts_with("[vvar")) {
            return Contents::None;
        }
        if (mapping.path == "[vdso]") {
            return Contents::Whole;
        }
        if (mapping.shared && m_image.isFinalState()) {
            return contentsOfShared(mapping);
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

    std::uint64_t fileOf(const process::DetailedMapping& mapping) {
        const auto known = std::ranges::find(m_image.files, mapping.path, &ImageFile::path);
        if (known != m_image.files.end()) {
            return static_cast<std::uint64_t>(known - m_image.files.begin());
        }
        std::string source = m_own.sourceOf(mapping.path);
        if (source.empty()) {
            source = mapping.deleted ? process::pathOfDeleted(m_memory.pid(), mapping) : mapping.path;
        }
        m_image.files.push_back({mapping.path, fileIdentity(source)});
        return m_image.files.size() - 1;
    }

    void addMapping(const process::DetailedMapping& mapping) {
        Contents contents = contentsOf(mapping);
        std::optional<std::vector<ImageRange>> existing;
        if (contents == Contents::Whole && m_existing.isInMemory(mapping)) {
            existing = m_existing.of(mapping);
            // A private mapping can hold a library, which the restored process cannot do without.
            if (!existing && mapping.shared) {
                contents = Contents::None;
            } else if (!existing && mapping.hasFlag("ht")) {
                contents = Contents::OwnPages;
            }
        }
        ImageRegion& region = m_image.regions.emplace_back();
        region.range = {mapping.begin, mapping.end};
        region.noReserve = contents == Contents::None || mapping.flags.find(" nr ") != std::string::npos;
        if (contents == Contents::None) {
            if (m_image.isFinalState()) {
                m_image.finalState.unsaved.push_back(region.range);
            }
            return;
        }
        region.protection = (mapping.readable ? PROT_READ : 0) | (mapping.writable ? PROT_WRITE : 0) |
                            (mapping.executable ? PROT_EXEC : 0);
        region.growsDown = mapping.flags.find(" gd ") != std::string::npos;
        if (contents == Contents::File) {
            region.file = fileOf(mapping);
            region.offset = mapping.offset;
        }
        if (contents != Contents::Whole && !mapping.hasOwnPages) {
            return;
        }
        const std::size_t firstRun = m_image.runs.size();
        forEachBlock(region.range, [&](ImageRange block) {
            std::vector<std::uint64_t> pages =
                contents == Contents::Whole && !existing ? allPages(block) : ownPages(block);
            if (existing) {
                addPagesIn(*existing, block, pages);
            }
            if (contents != Contents::File && mapping.path != "[vdso]") {
                removeEmptyPages(pages, contents == Contents::Whole);
            }
            addRuns(pages, firstRun);
        });
    }

    void forEachBlock(ImageRange range, const std::function<void(ImageRange)>& visit) const {
        for (ImageRange block{range.begin, 0}; block.begin < range.end; block.begin = block.end) {
            block.end = std::min(block.begin + kBlockPages * machine::pageBytes(), range.end);
            m_memory.checkTime();
            visit(block);
        }
    }

    /// The runs before `firstRun` belong to other mappings, and do not grow.
    void addRuns(const std::vector<std::uint64_t>& pages, std::size_t firstRun) {
        for (const std::uint64_t page : pages) {
            if (m_image.runs.size() == firstRun || m_image.runs.back().end != page) {
                m_image.runs.push_back({page, page});
            }
            m_image.runs.back().end += machine::pageBytes();
        }
    }

    /// The pages stay ascending.
    static void addPagesIn(const std::vector<ImageRange>& runs, ImageRange block,
                           std::vector<std::uint64_t>& pages) {
        for (auto run = std::ranges::upper_bound(runs, block.begin, {}, &ImageRange::end);
             run != runs.end() && run->begin < block.end; ++run) {
            std::ranges::copy(allPages({std::max(run->begin, block.begin), std::min(run->end, block.end)}),
                              std::back_inserter(pages));
        }
        std::ranges::sort(pages);
        pages.erase(std::unique(pages.begin(), pages.end()), pages.end());
    }

    [[nodiscard]] static std::vector<std::uint64_t> allPages(ImageRange block) {
        std::vector<std::uint64_t> pages;
        for (std::uint64_t page = block.begin; page < block.end; page += machine::pageBytes()) {
            pages.push_back(page);
        }
        return pages;
    }

    [[nodiscard]] std::vector<std::uint64_t> ownPages(ImageRange block) const {
        std::array<process::PageState, kBlockPages> states{};
        if (!m_pageMap.read(block.begin, std::span(states).first(block.bytes() / machine::pageBytes()))) {
            throw ImageError("its process has ended while it was read");
        }
        std::vector<std::uint64_t> pages = allPages(block);
        std::erase_if(pages, [&](std::uint64_t page) {
            const process::PageState state = states[(page - block.begin) / machine::pageBytes()];
            return !state.isPresentOrSwapped() || state.isOfFile() || state.isGuard();
        });
        return pages;
    }

    /// Leaves out pages of zeros, and with `mayEndEarly` those beyond the end of a mapped file. The first
    /// bytes of most pages show that they are needed, so the memory is read only once.
    void removeEmptyPages(std::vector<std::uint64_t>& pages, bool mayEndEarly) const {
        constexpr std::size_t kLookedAtBytes = 64;
        const auto isZero = [](std::string_view bytes) {
            static const std::string kZeros(machine::pageBytes(), '\0');
            return kZeros.starts_with(bytes);
        };
        std::vector<std::uint64_t> needed;
        std::vector<char> whole(machine::pageBytes());
        for (const std::uint64_t page : pages) {
            const std::size_t got = m_memory.read(page, std::span(whole).first(kLookedAtBytes));
            const bool startsWithZeros = isZero({whole.data(), got});
            if (startsWithZeros && m_memory.read(page, whole) != whole.size()) {
                if (!mayEndEarly) {
                    throw ImageError("its memory cannot be read completely");
                }
            } else if (!startsWithZeros || !isZero({whole.data(), whole.size()})) {
                needed.push_back(page);
            }
        }
        pages = std::move(needed);
    }

    const MemorySaver& m_memory;
    const OwnLibraries& m_own;
    CheckpointImage& m_image;
    ExistingPages m_existing;
    process::PageMap m_pageMap;
};

} // namespace

MemorySaver::MemorySaver(const Source& source)
    : m_source(source), m_memory(source.process, process::ProcessMemory::Access::ReadOnly),
      m_parent(source.parent != 0 ? std::make_unique<MemorySaver>(Source{.process = source.parent})
                                  : nullptr) {
    if (!m_memory.valid()) {
        throw ImageError::ofSystem("its memory cannot be opened");
    }
}

void MemorySaver::describe(const OwnLibraries& own, CheckpointImage& image) {
    const ImageRange vdso = MemorySurvey(*this, own, image, m_source.stopped).run();
    if (vdso.bytes() != 0) {
        std::string bytes(vdso.bytes(), '\0');
        copy(vdso.begin, bytes);
        m_portableVdso = portableVdso(std::move(bytes));
        m_vdso = vdso;
    }
    if (m_parent) {
        m_excluded = MemorySurvey(*m_parent, own, image).addExcluded();
    }
    if (m_source.lent != nullptr) {
        MemorySurvey(*m_parent, own, image).addLent(*m_source.lent);
    }
}

/// readQuickly() would copy each page that the process shares with a fork, and so double the memory of the
/// job.
std::size_t MemorySaver::read(std::uint64_t address, std::span<char> bytes) const {
    return m_memory.readInto(address, bytes);
}

void MemorySaver::copy(std::uint64_t address, std::span<char> bytes) const {
    const auto excluded = std::ranges::upper_bound(m_excluded, address, {}, &ImageRange::end);
    if (m_vdso.begin <= address && address < m_vdso.end) {
        m_portableVdso.copy(bytes.data(), bytes.size(), address - m_vdso.begin);
    } else if (lentPartAt(address) != nullptr) {
        m_parent->copy(address, bytes);
        m_source.lent->noteStored(address, {bytes.data(), bytes.size()});
    } else if (excluded != m_excluded.end() && excluded->begin <= address) {
        m_parent->copy(address, bytes);
    } else if (read(address, bytes) != bytes.size()) {
        throw ImageError("its process has ended while it was read");
    }
}

} // namespace stopline::agent
