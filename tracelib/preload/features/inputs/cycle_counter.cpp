#include "tracelib/preload/features/inputs/cycle_counter.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/resource.h>

namespace stopline::preload {

constinit CycleCounter cycleCounter{};

namespace {

using machine::Code;
using machine::CycleDetour;

constexpr Word kPadPage = machine::kPageBytes;
/// Searching reads the code, perhaps from a network.
constexpr std::uint64_t kMostSearchedModuleBytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kMostSearchedBytes = std::uint64_t{256} << 20;
/// After a burst of this many readings, the log takes one in so many cycles.
constexpr std::uint64_t kFreeReadings = 500'000;
constexpr std::uint64_t kCyclesPerReading = 20'000;

/// These time their own waits, gather entropy or check their code. Results do not depend on their readings.
bool readsForItself(std::string_view path) {
    constexpr std::string_view kPrefixes[] = {
        "ld-",     "linux-vdso",  "libc.",       "libc-",     "libpthread", "libomp",    "libiomp", "libgomp",
        "libtbb",  "libopenblas", "libmkl",      "libcrypto", "libgcrypt",  "libgnutls", "libcuda", "libnv",
        "libLLVM", "libjemalloc", "libtcmalloc", "libasan",   "libtsan",    "vgpreload", "libpsm"};
    path.remove_prefix(path.rfind('/') + 1);
    return std::ranges::any_of(kPrefixes,
                               [path](std::string_view prefix) { return path.starts_with(prefix); });
}

/// The function around an address, from the sorted table that exceptions use. Stripped modules have it too.
Code functionAround(const LoadedModule& module, Word address) {
    struct Row {
        std::int32_t start;       ///< relative to the header, as the next one
        std::int32_t description; ///< its words 2 and 3 are the start, relative to itself, and the size
    };
    constexpr std::uint8_t kUsualEncodings[] = {1, 0x1b, 0x03, 0x3b};
    const auto segment = std::ranges::find(module.segments, ElfW(Word){PT_GNU_EH_FRAME}, &ElfW(Phdr)::p_type);
    const Word header = segment != module.segments.end() ? module.base + Word(segment->p_vaddr) : 0;
    if (header == 0 || segment->p_memsz < 12 ||
        std::memcmp(fromWord<const void*>(header), kUsualEncodings, sizeof kUsualEncodings) != 0) {
        return {};
    }
    const std::span rows(fromWord<const Row*>(header + 12),
                         std::min<std::size_t>(*fromWord<const std::uint32_t*>(header + 8),
                                               (segment->p_memsz - 12) / sizeof(Row)));
    const auto after =
        std::ranges::upper_bound(rows, address - header, {}, [](Row row) { return Word{row.start}; });
    if (after == rows.begin()) {
        return {};
    }
    const Word start = header + after[-1].start;
    const auto* words = fromWord<const std::int32_t*>(header + after[-1].description);
    const bool holds = module.segmentAt(toWord(words + 3)) != nullptr &&
                       toWord(words + 2) + words[2] == start && address < start + words[3] &&
                       module.segmentAt(start) == module.segmentAt(start + words[3] - 1);
    return holds ? Code(fromWord<const std::uint8_t*>(start), std::size_t(words[3])) : Code();
}

/// A function that does not decode to its very end may hold data.
bool isAllCode(Code function) {
    for (std::size_t length = 0; (length = machine::instructionLength(function)) != 0;) {
        function = function.subspan(length);
    }
    return function.empty();
}

/// /proc/self/mem can write to code.
bool writeCode(Word address, const void* bytes, std::size_t size) {
    const long memory = kernel(SYS_openat, AT_FDCWD, "/proc/self/mem", O_WRONLY | O_CLOEXEC);
    const bool written = kernel(SYS_pwrite64, memory, bytes, size, address) == toWord(size);
    kernel(SYS_close, memory);
    return written;
}

} // namespace

void CycleCounter::start() {
    constexpr rlim_t kMostStackBytes = rlim_t{1} << 38;
    constexpr Word kStackGap = Word{16} << 20;
    // A replay skips the readings inside MPI, where a network library may poll with them.
    if (!InputCall::isCurrentLog() || !machine::handleCycleReadings(onReading, thread.inLibrary)) {
        return;
    }
    rlimit stack{};
    kernel(SYS_prlimit64, 0, RLIMIT_STACK, 0, &stack);
    m_highestPad =
        toWord(getauxval(AT_RANDOM)) - toWord(std::min(stack.rlim_cur, kMostStackBytes)) - kStackGap;
}

void CycleCounter::examine(const LoadedModule& module) {
    if (m_highestPad == 0 || readsForItself(module.path)) {
        return;
    }
    const LibraryScope scope;
    for (const ElfW(Phdr) & segment : module.segments) {
        Code rest(fromWord<const std::uint8_t*>(module.base + Word(segment.p_vaddr)), segment.p_filesz);
        if (segment.p_type != PT_LOAD || (segment.p_flags & (PF_X | PF_R)) != (PF_X | PF_R) ||
            rest.size() > kMostSearchedModuleBytes || m_searchedBytes > kMostSearchedBytes ||
            !isProgramCode(rest.data())) {
            continue;
        }
        m_searchedBytes += rest.size();
        while (!(rest = rest.subspan(machine::findCycleReading(rest))).empty()) {
            Code function = functionAround(module, toWord(rest.data()));
            const std::size_t left =
                function.empty() ? 1 : std::size_t(function.data() + function.size() - rest.data());
            rest = rest.subspan(std::min(left, rest.size()));
            for (function = isAllCode(function) ? function : Code(); !function.empty();) {
                const std::size_t length = machine::instructionLength(function);
                if (machine::findCycleReading(function.first(length)) == 0) {
                    divert(function);
                }
                function = function.subspan(length);
            }
        }
    }
}

bool CycleCounter::hasRoom(Word address) {
    constexpr Word kLowestPad = 1 << 20;
    CycleCounter& self = cycleCounter;
    const Word page = address / kPadPage * kPadPage;
    if (address < kLowestPad || address > self.m_highestPad ||
        address + Word{CycleDetour::kPadBytes} > page + kPadPage) {
        return false;
    }
    if (std::count(self.m_pages.data(), self.m_pages.data() + self.m_pageCount, page) == 0) {
        return !isMapped({std::uint64_t(page), 1});
    }
    return std::ranges::none_of(std::span(self.m_pads, self.m_padCount), [address](const Pad& pad) {
        return std::abs(pad.address - address) < Word{CycleDetour::kPadBytes};
    });
}

bool CycleCounter::mapPageOf(Word address) {
    const Word page = address / kPadPage * kPadPage;
    if (std::count(m_pages.data(), m_pages.data() + m_pageCount, page) != 0) {
        return true;
    }
    if (!m_pages.reserve(m_pageCount + 1)) {
        return false;
    }
    const long mapped = kernel(SYS_mmap, page, kPadPage, PROT_READ | PROT_EXEC,
                               MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
    if (mapped == page) {
        m_pages[m_pageCount++] = page;
    } else if (mapped > 0) {
        kernel(SYS_munmap, mapped, kPadPage);
    }
    return mapped == page;
}

void CycleCounter::divert(Code code) {
    const std::optional<CycleDetour> detour = machine::planCycleDetour(code, hasRoom);
    if (!detour || m_padCount + detour->padCount > std::size(m_pads)) {
        return;
    }
    for (const Word place : std::span(detour->padPlaces).first(detour->padCount)) {
        if (!mapPageOf(place) || !writeCode(place, detour->padAt(place).data(), CycleDetour::kPadBytes)) {
            return;
        }
        m_pads[m_padCount] = {place, detour->resume};
        ++m_padCount;
    }
    writeCode(toWord(code.data()), detour->patch.data(), detour->patchBytes);
}

/// A replay has the logged cycles, so it comes to the same decision.
bool CycleCounter::pay(std::uint64_t cycles) {
    constexpr std::uint64_t kRefund = kFreeReadings / 10; // for the places that are read less often
    m_paidUntil = std::max(m_paidUntil, cycles) + kCyclesPerReading;
    if (m_paidUntil - cycles <= kFreeReadings * kCyclesPerReading) {
        return true;
    }
    m_paidUntil -= kRefund * kCyclesPerReading;
    return false;
}

void CycleCounter::bypass(Word resume) {
    for (Pad& pad : std::span(m_pads, m_padCount)) {
        if (pad.resume == resume) {
            const Word place = pad.address + Word{CycleDetour::kSwitchOffset};
            const std::uint8_t skips = *fromWord<const std::uint8_t*>(place) + CycleDetour::kBypass;
            writeCode(place, &skips, 1);
            pad.resume = 0;
        }
    }
}

void CycleCounter::onReading(machine::CycleReading& reading, Word resume) {
    const KeepErrno keep;
    if (rank.logMode == LogMode::Off || !rank.owner) {
        return cycleCounter.bypass(resume);
    }
    InputCall input("the cycle counter");
    input.of(resume % kPadPage).run([] { return 0; }, Filled::object(&reading));
    if (input.active() && !cycleCounter.pay(reading.cycles)) {
        cycleCounter.bypass(resume);
        if (input.replayed()) {
            dataLog.replayer.noteDifference("reads the cycle counter more often than the data log follows");
        }
    }
}

} // namespace stopline::preload
