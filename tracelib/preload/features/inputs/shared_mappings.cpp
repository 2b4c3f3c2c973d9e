#include "tracelib/preload/features/inputs/shared_mappings.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>
#include <fcntl.h>
#include <sys/uio.h>

namespace stopline::preload {

constinit SharedMappings sharedMappings{};

namespace {

/// Scans may take this long before they are limited to a share of the time.
constexpr TimeNs kFreeScanTime = 1'000'000'000;
constexpr TimeNs kTimePerScanTime = 8;
/// The page must be logged after the next call, whatever it holds then.
constexpr std::uint64_t kUnknownContents = 2;

/// Odd, or 0 for zeros.
std::uint64_t hashOfPage(const std::byte* page) {
    const bool zeros = page[0] == std::byte{0} && std::memcmp(page, page + 1, machine::pageBytes() - 1) == 0;
    return zeros ? 0 : trace::contentHash(page, machine::pageBytes()) | 1;
}

bool isLargeFile(const SharedMappings::Mapping& mapping) {
    return !mapping.isMemory && mapping.range.bytes > SharedMappings::kMostLoggedFileBytes;
}

long openPageMap() {
    return kernel(SYS_openat, AT_FDCWD, "/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
}

/// The kernel's entries for some pages of this process.
class PageEntries {
  public:
    static constexpr std::uint64_t kMostPages = 128;

    PageEntries(long pageMap, std::uint64_t address, std::uint64_t pages) {
        const std::uint64_t bytes = pages * sizeof *m_entries;
        m_known = kernel(SYS_pread64, pageMap, m_entries, bytes,
                         address / machine::pageBytes() * sizeof *m_entries) == toWord(bytes);
    }
    [[nodiscard]] bool mayBePresent(std::uint64_t i) const {
        return !m_known || (m_entries[i] & kPresent) != 0;
    }
    /// Such a page keeps its contents when it leaves the page table.
    [[nodiscard]] bool isSharedAndPresent(std::uint64_t i) const {
        return m_known && (m_entries[i] & (kPresent | kShared)) == (kPresent | kShared);
    }

  private:
    static constexpr std::uint64_t kPresent = std::uint64_t{1} << 63;
    static constexpr std::uint64_t kShared = std::uint64_t{1} << 61;

    std::uint64_t m_entries[kMostPages] = {};
    bool m_known = false;
};

/// Takes pages out of the page table, which then shows the rank's next accesses.
void forgetAccesses(long pageMap, std::uint64_t address, std::uint64_t pages) {
    const PageEntries entries(pageMap, address, pages);
    for (std::uint64_t first = 0, end = 0; first < pages; first = ++end) {
        while (end < pages && entries.isSharedAndPresent(end)) {
            ++end;
        }
        if (end > first) {
            kernel(SYS_madvise, address + first * machine::pageBytes(), (end - first) * machine::pageBytes(),
                   MADV_DONTNEED);
        }
    }
}

/// Watchpoints must see the stores, and only those that change something.
void storePage(std::uint64_t address, const std::byte* contents, int protection) {
    const iovec first{fromWord<void*>(toWord(address)), 1};
    const bool writable = kernel(SYS_process_vm_writev, kernel(SYS_getpid), &first, 1, &first, 1, 0) == 1;
    if (!writable && kernel(SYS_mprotect, address, machine::pageBytes(), PROT_READ | PROT_WRITE) != 0) {
        return;
    }
    storeDifferences(static_cast<std::byte*>(first.iov_base), contents, machine::pageBytes());
    if (!writable) {
        kernel(SYS_mprotect, address, machine::pageBytes(), (protection | PROT_READ) & ~PROT_WRITE);
    }
}

std::uint64_t keyOfSharedPieces(std::uint8_t moment) {
    const std::uint64_t parts[] = {0x73'6861'7265, dataLog.state.position.calls, moment};
    return trace::contentHash(parts, sizeof parts);
}

} // namespace

void SharedMappings::add(const Mapping& mapping, std::span<const std::byte> contents) {
    const std::uint64_t pages = mapping.range.wholePages().bytes / machine::pageBytes();
    for (Entry& entry : m_entries) {
        if (State free = State::Free; !entry.state.compare_exchange_strong(free, State::Claimed)) {
            continue;
        }
        entry.mapping = mapping;
        entry.hashes =
            static_cast<std::uint64_t*>(mapAside(-1, pages * sizeof *entry.hashes, PROT_READ | PROT_WRITE));
        if (entry.hashes == nullptr) {
            entry.state = State::Free;
            break;
        }
        for (std::uint64_t i = 0;
             i * machine::pageBytes() < contents.size() && !rank.replays() && !isLargeFile(mapping); ++i) {
            entry.hashes[i] = hashOfPage(&contents[i * machine::pageBytes()]);
        }
        if (!rank.replays()) { // copying the contents was no access of the program
            const long pageMap = openPageMap();
            const std::uint64_t copied =
                AddressRange{0, contents.size()}.wholePages().bytes / machine::pageBytes();
            for (std::uint64_t first = 0; first < copied; first += PageEntries::kMostPages) {
                forgetAccesses(pageMap, mapping.range.begin + first * machine::pageBytes(),
                               std::min(copied - first, PageEntries::kMostPages));
            }
            kernel(SYS_close, pageMap);
        }
        entry.firstPage = 0;
        entry.endPage = pages;
        ++m_count;
        entry.state = State::Used;
        return;
    }
    if ((mapping.isMemory || isLargeFile(mapping)) && rank.replays()) {
        dataLog.replayer.noteDoubt(trace::kIncomplete, 0,
                                   "has more shared mappings than the data log follows");
    }
}

/// A hole in the middle stays. Its pages cannot be read, or they change alike in a replay.
void SharedMappings::remove(AddressRange range) {
    range = range.wholePages();
    for (Entry& entry : std::span(m_entries, empty() ? 0 : std::size(m_entries))) {
        const std::uint64_t base = entry.mapping.range.begin;
        const std::uint64_t begin = base + entry.firstPage * machine::pageBytes();
        const std::uint64_t end = base + entry.endPage * machine::pageBytes();
        if (entry.state != State::Used || range.end() <= begin || end <= range.begin) {
            continue;
        }
        if (range.begin <= begin) {
            entry.firstPage = (std::min(range.end(), end) - base) / machine::pageBytes();
        } else if (range.end() >= end) {
            entry.endPage = (range.begin - base) / machine::pageBytes();
        }
    }
}

bool SharedMappings::contains(const void* address) const {
    return !empty() && std::ranges::any_of(m_entries, [address](const Entry& entry) {
        const std::uint64_t page =
            (std::uint64_t(toWord(address)) - entry.mapping.range.begin) / machine::pageBytes();
        return entry.state == State::Used && page >= entry.firstPage && page < entry.endPage;
    });
}

void SharedMappings::releaseUnmapped() {
    for (Entry& entry : m_entries) {
        if (entry.state == State::Used && entry.firstPage >= entry.endPage) {
            kernel(SYS_munmap, entry.hashes,
                   entry.mapping.range.wholePages().bytes / machine::pageBytes() * sizeof *entry.hashes);
            --m_count;
            entry.state = State::Free;
        }
    }
}

void SharedMappings::exchange(Moment moment) {
    releaseUnmapped();
    if (dataLog.state.pollOpen || empty()) {
        return;
    }
    if (rank.replays()) {
        return replay(moment);
    }
    if (dataLog.logger.ended()) {
        return;
    }
    const TimeNs begin = clockNow();
    if (m_paidUntil <= begin + kFreeScanTime * kTimePerScanTime) {
        scanAll(moment);
        m_paidUntil = std::max(m_paidUntil, begin) + (clockNow() - begin) * kTimePerScanTime;
        return;
    }
    const auto mayHavePeers = [](const Entry& one) {
        return one.state == State::Used && (one.mapping.isMemory || isLargeFile(one.mapping));
    };
    if (!m_skipIsLogged && std::ranges::any_of(m_entries, mayHavePeers)) {
        m_skipIsLogged = true;
        log(moment, {});
    }
}

void SharedMappings::noteCheckpoint() {
    m_skipIsLogged = false;
    if (!empty()) {
        scanAll(Moment::Checkpoint);
    }
}

void SharedMappings::markChanged(AddressRange range) {
    for (Entry& entry : m_entries) {
        const std::uint64_t base = entry.mapping.range.begin;
        if (entry.state != State::Used || isLargeFile(entry.mapping) || range.end() <= base) {
            continue;
        }
        const std::uint64_t first = (std::max(range.begin, base) - base) / machine::pageBytes();
        const std::uint64_t end = std::min((range.end() - base) / machine::pageBytes(), entry.endPage.load());
        UntouchedPages untouched(entry.mapping.range);
        for (std::uint64_t page = std::max(first, entry.firstPage.load()); page < end; ++page) {
            if (!entry.mapping.isMemory || !untouched.contains(base + page * machine::pageBytes())) {
                entry.hashes[page] = kUnknownContents;
            }
        }
    }
}

void SharedMappings::scanAll(Moment moment) {
    const long pageMap = openPageMap();
    for (Entry& entry : m_entries) {
        if (entry.state == State::Used) {
            scan(entry, moment, pageMap);
        }
    }
    kernel(SYS_close, pageMap);
}

void SharedMappings::scan(Entry& entry, Moment moment, long pageMap) {
    const bool isLarge = isLargeFile(entry.mapping);
    if (isLarge && moment != Moment::BeforeCall) {
        return;
    }
    UntouchedPages untouched(entry.mapping.range);
    const std::uint64_t end = entry.endPage;
    for (std::uint64_t first = entry.firstPage; first < end; first += PageEntries::kMostPages) {
        const std::uint64_t pages = std::min(end - first, PageEntries::kMostPages);
        const std::uint64_t address = entry.mapping.range.begin + first * machine::pageBytes();
        if (moment == Moment::BeforeCall) {
            const PageEntries accessed(pageMap, address, pages);
            for (std::uint64_t i = 0; i < pages; ++i) {
                if (accessed.mayBePresent(i)) {
                    examinePage(entry, first + i, moment);
                }
            }
            continue;
        }
        for (std::uint64_t i = 0; i < pages; ++i) {
            if (!entry.mapping.isMemory || entry.hashes[first + i] != 0 ||
                !untouched.contains(address + i * machine::pageBytes())) {
                examinePage(entry, first + i, moment);
            }
        }
        forgetAccesses(pageMap, address, pages);
    }
    // Only now, because the kernel takes a huge page out of the table as a whole.
    for (std::uint64_t first = entry.firstPage; isLarge && first < end; first += PageEntries::kMostPages) {
        forgetAccesses(pageMap, entry.mapping.range.begin + first * machine::pageBytes(),
                       std::min(end - first, PageEntries::kMostPages));
    }
}

/// The kernel copies the page, because another thread may unmap it, and a file may end before it.
bool SharedMappings::readPage(const Entry& entry, std::uint64_t page) {
    const AddressRange range = entry.mapping.range;
    const std::uint64_t bytes = std::min(range.bytes - page * machine::pageBytes(), machine::pageBytes());
    std::memset(m_record.contents + bytes, 0, machine::pageBytes() - bytes);
    return peekMemory(rank.replays() ? kernel(SYS_getpid) : rank.pid,
                      toWord(range.begin + page * machine::pageBytes()), m_record.contents, bytes);
}

void SharedMappings::examinePage(Entry& entry, std::uint64_t page, Moment moment) {
    if (!readPage(entry, page)) {
        return;
    }
    const std::uint64_t hash = hashOfPage(m_record.contents);
    if (isLargeFile(entry.mapping)) {
        log(moment, {entry.mapping.liveAddress, page, hash});
        return;
    }
    if (hash == entry.hashes[page]) {
        return;
    }
    entry.hashes[page] = moment == Moment::AfterCall ? hash : kUnknownContents;
    if (moment != Moment::Checkpoint) {
        log(moment, {entry.mapping.liveAddress, page, hash});
    }
}

void SharedMappings::log(Moment moment, const Piece& piece) {
    m_record.piece = piece;
    trace::InputRecord record{};
    record.key = keyOfSharedPieces(static_cast<std::uint8_t>(moment));
    const bool hasContents = moment == Moment::AfterCall && piece.liveAddress != 0;
    dataLog.logger.input(record, std::as_bytes(std::span(&m_record, 1))
                                     .first(sizeof piece + (hasContents ? machine::pageBytes() : 0)));
}

void SharedMappings::replay(Moment moment) {
    CallReplayer& replayer = dataLog.replayer;
    replayer.awaitLog();
    const InputQuery query{.key = keyOfSharedPieces(static_cast<std::uint8_t>(moment)), .mainThread = true};
    std::uint64_t cursor = 0;
    for (const trace::InputRecord *record = nullptr, *last = nullptr;
         (record = replayer.findInput(query, cursor)) != nullptr && record > last; last = record) {
        const std::span<const std::byte> data = record->data();
        if (data.size() < sizeof(Piece) || trace::contentHash(data.data(), data.size()) != record->hash) {
            replayer.damaged();
        }
        const auto& piece = *reinterpret_cast<const Piece*>(data.data());
        const Entry* entry = std::ranges::find_if(m_entries, [&](const Entry& one) {
            return one.state == State::Used && one.mapping.liveAddress == piece.liveAddress &&
                   piece.page >= one.firstPage && piece.page < one.endPage;
        });
        if (entry == std::end(m_entries)) {
            if (piece.liveAddress == 0) {
                replayer.noteDoubt(trace::kIncomplete, 0,
                                   "has shared memory that is too large to compare at every call");
            }
            continue;
        }
        const std::uint64_t address = entry->mapping.range.begin + piece.page * machine::pageBytes();
        if (!readPage(*entry, piece.page)) {
            replayer.noteDoubt(trace::kIncomplete, 0, "has more shared memory than a checkpoint keeps");
        } else if (data.size() == sizeof piece + machine::pageBytes()) {
            storePage(address, data.data() + sizeof piece, entry->mapping.protection);
        } else if (hashOfPage(m_record.contents) != piece.hash) {
            replayer.noteDifference(
                "%s",
                isLargeFile(entry->mapping)
                    ? "uses a page of a large mapped file that another process has changed"
                    : "uses a page of shared memory that another process has changed between two MPI calls");
        }
    }
}

} // namespace stopline::preload
