#include "tracelib/preload/features/loader/code_patcher.h"

#include "tracelib/preload/features/loader/running_code.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/resource.h>

namespace stopline::preload {

constinit CodePatcher codePatcher{};

namespace {

constexpr Word kPadPage = machine::kSmallestPageBytes;
constexpr std::size_t kMostPadsInAll = 16'384;

/// This file can write to code.
bool writeCode(Word address, const void* bytes, std::size_t size) {
    const long memory = kernel(SYS_openat, AT_FDCWD, "/proc/self/mem", O_WRONLY | O_CLOEXEC);
    const bool written = kernel(SYS_pwrite64, memory, bytes, size, address) == toWord(size);
    kernel(SYS_close, memory);
    return written;
}

} // namespace

void CodePatcher::start(bool sparesHeap) {
    constexpr rlim_t kMostStackBytes = rlim_t{1} << 38;
    constexpr Word kStackGap = Word{16} << 20;
    rlimit stack{};
    kernel(SYS_prlimit64, 0, RLIMIT_STACK, 0, &stack);
    m_highestPad =
        toWord(getauxval(AT_RANDOM)) - toWord(std::min(stack.rlim_cur, kMostStackBytes)) - kStackGap;
    if (sparesHeap) { // the heap's own start is random, and a replay must choose the same instructions
        constexpr std::uint64_t kMostHeapBytes = std::uint64_t{1} << 42;
        m_heapRoom = {std::min(getauxval(AT_PHDR), std::uint64_t(kernel(SYS_brk, 0))), kMostHeapBytes};
    }
}

CodePatcher::Page* CodePatcher::pageOf(Word address) {
    const std::span pages(m_pages.data(), m_pageCount);
    const auto page = std::ranges::find(pages, address / kPadPage * kPadPage, &Page::address);
    return page != pages.end() ? &*page : nullptr;
}

bool CodePatcher::isFree(Word address, std::size_t bytes) {
    constexpr Word kLowestPad = 1 << 20;
    const auto offset = std::size_t(address % kPadPage);
    if (address < kLowestPad || address > m_highestPad || offset + bytes > machine::kSmallestPageBytes) {
        return false;
    }
    const Page* page = pageOf(address);
    for (std::size_t i = 0; page != nullptr && i < bytes; ++i) {
        if (page->used[offset + i]) {
            return false;
        }
    }
    return page != nullptr || !isMapped({std::uint64_t(address) - offset, 1});
}

bool CodePatcher::hasRoom(Word address) {
    const AddressRange heap = codePatcher.m_heapRoom;
    return std::uint64_t(address) - heap.begin >= heap.bytes && hasRoomAnywhere(address);
}

bool CodePatcher::hasRoomAnywhere(Word address) {
    return codePatcher.isFree(address, machine::Detour::kPadBytes);
}

bool CodePatcher::reserve(Word address, std::size_t bytes) {
    const Word start = address / kPadPage * kPadPage;
    if (pageOf(address) == nullptr && m_pages.reserve(m_pageCount + 1)) {
        const long mapped = kernel(SYS_mmap, start, kPadPage, PROT_READ | PROT_EXEC,
                                   MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
        if (mapped == start) {
            m_pages[m_pageCount++].address = start;
        } else if (mapped > 0) {
            kernel(SYS_munmap, mapped, kPadPage);
        }
    }
    Page* page = pageOf(address);
    for (std::size_t i = 0; page != nullptr && i < bytes; ++i) {
        page->used[std::size_t(address - start) + i] = true;
    }
    return page != nullptr;
}

/// The farthest place comes first, so that the program's next mappings stay in place.
Word CodePatcher::reserveBody(Word module) {
    constexpr Word kBytes = sizeof(machine::DetourBody);
    constexpr Word kPlaces = 16;
    const Word step = module > Word{UINT32_MAX} ? 64 << 20 : kPadPage;
    Word place = module == m_lastModule ? m_lastBody - kBytes : 0;
    for (Word steps = kPlaces; !isFree(place, kBytes) || !reserve(place, kBytes); --steps) {
        if (steps == 0) {
            return 0;
        }
        place = module / kPadPage * kPadPage - steps * step - kBytes;
    }
    m_lastModule = module;
    return m_lastBody = place;
}

bool CodePatcher::insert(const machine::Detour& detour) {
    if (m_pads == nullptr) {
        m_pads = static_cast<Pad*>(takePages(kMostPadsInAll * sizeof(Pad)));
    }
    if (m_pads == nullptr || m_padCount + detour.padCount > kMostPadsInAll) {
        return false;
    }
    machine::DetourPad pad = detour.pad;
    for (const Word place : std::span(detour.padPlaces).first(detour.padCount)) {
        pad.self = place;
        if (!reserve(place, sizeof pad) || !writeCode(place, &pad, sizeof pad)) {
            return false;
        }
        m_pads[m_padCount] = {place, pad.resume};
        ++m_padCount;
    }
    return writeCode(pad.resume - toWord(detour.patchBytes), detour.patch.data(), detour.patchBytes);
}

/// Half of the pads stay for the cycle counter, whose readings a replay cannot do without.
bool CodePatcher::insert(const machine::AtomicDetour& detour) {
    return m_padCount < kMostPadsInAll / 2 &&
           writeCode(machine::DetourBody::around(detour.body.pad.entry), &detour.body, sizeof detour.body) &&
           insert(detour.detour);
}

void CodePatcher::bypass(Word resume, bool skips) {
    constexpr std::uint8_t kBit = machine::Detour::kBypass;
    for (const Pad& pad : std::span(m_pads, m_padCount)) {
        if (pad.resume == resume) {
            const Word place = pad.address + Word{offsetof(machine::DetourPad, entry)};
            const std::uint8_t before = *fromWord<const std::uint8_t*>(place);
            if (const auto after = std::uint8_t(skips ? before | kBit : before & ~kBit); after != before) {
                writeCode(place, &after, 1);
            }
        }
    }
}

void CodePatcher::restore(const machine::DetourBody& body, machine::Code patch) {
    constexpr Word kMostSharedBytes = 4; // of the distance in an earlier instruction's jump
    const auto length = std::size_t(body.pad.resume - body.site);
    if (std::ranges::none_of(std::span(m_pads, m_padCount), [&](const Pad& pad) {
            return pad.resume <= body.site && body.site < pad.resume + kMostSharedBytes;
        })) {
        replaceRunningInstruction(body.site, patch.first(length), machine::Code(body.original).first(length));
    }
}

} // namespace stopline::preload
