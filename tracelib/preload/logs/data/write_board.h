// Shared memory in which the members of a window announce their writes to each other. A target then logs just
// the announced ranges, however large the window is.
#pragma once

#include "tracelib/format/logs/data_log.h"

#include <algorithm>
#include <atomic>

namespace stopline::preload {

struct WriteNotice {
    trace::Run range{}; ///< The range counts in bytes of the target's window.
    /// This is the origin's event at the begin of its call. Zero means that `range` only encloses writes.
    std::uint64_t event = 0;
    std::uint64_t packed = 0; ///< This is the offset of the range in the origin's data.
    std::uint64_t hash = 0;   ///< The target keeps the hash of the contents that it has logged last here.
};

/// One member's view of the board. WindowLogger keeps it with the window, and the view does not own the
/// memory. A write lands at some time between its call and the end of the call that completes it. The target
/// can learn of it before that end, so it reads the range again until the origin has reported the completion.
///
/// Each pair of members has a ring with one writer and one reader. Nobody waits, because any rank can be
/// stopped: notices that do not fit are merged into one enclosing range.
class WriteBoard {
  public:
    static constexpr int kMostMembers = 1024;
    static constexpr int kAll = -1;

    /// What the target's call implies.
    enum class Occasion : std::uint8_t {
        Ordinary,
        Poll,     ///< The program may be waiting for a write that is never completed.
        EpochEnd, ///< Writes can have landed although their origins are not completing them.
    };
    enum class Sighting : std::uint8_t {
        First,
        Again,
        Polled, ///< It will be read again, so contents that the last poll has seen can be left out.
    };

    [[nodiscard]] static std::size_t bytesFor(int members) {
        const auto count = static_cast<std::size_t>(members);
        return sizeof(Header) + count * sizeof(Member) +
               count * count * (sizeof(Channel) + capacityFor(count) * sizeof(WriteNotice));
    }

    WriteBoard() = default;
    /// `memory` was zeroed before the first member came.
    WriteBoard(void* memory, int members, int self, std::int64_t unit)
        : m_header(static_cast<Header*>(memory)), m_members(members), m_self(self),
          m_capacity(capacityFor(static_cast<std::size_t>(members))) {
        member(self).unit = unit;
        m_header->present.fetch_add(1);
    }

    [[nodiscard]] void* memory() const { return m_header; }
    /// Returns true while all members announce their writes.
    [[nodiscard]] bool complete() const {
        return m_header != nullptr && m_header->present.load() == m_members;
    }
    void abandon() { m_header->present.fetch_sub(1); }
    [[nodiscard]] std::int64_t unitOf(int target) const { return member(target).unit; }

    void announce(int target, const WriteNotice& notice) {
        Channel& pair = channel(m_self, target);
        if (const std::uint64_t next = pair.listed.issued; next - pair.listed.retired < m_capacity) {
            noticeAt(pair, next) = notice;
            ++pair.listed.issued;
        } else {
            const trace::Run& run = notice.range;
            const std::int64_t last = run.offset + (run.count - 1) * run.stride;
            const bool empty = pair.merged.issued == pair.merged.retired;
            pair.low = std::min({run.offset, last, empty ? INT64_MAX : pair.low.load()});
            pair.high =
                std::max(std::max(run.offset, last) + run.bytes, empty ? INT64_MIN : pair.high.load());
            ++pair.merged.issued;
        }
        ++member(target).announced;
    }
    /// Call it before an unlock or a flush.
    void beginCompletion(int target) { advance(target, &Progress::completing); }
    /// Call it after an unlock, a flush, a fence or MPI_Win_complete.
    void endCompletion(int target) { advance(target, &Progress::completed); }
    /// From MPI_Win_post to MPI_Win_wait, a write can land after its origin has completed it.
    void setExposed(bool exposed) { m_exposed = exposed; }

    /// Calls `read(origin, notice, sighting)` for each range of this member that may have changed.
    template <typename Read>
    void collect(Occasion occasion, Read read) {
        if (member(m_self).announced == m_retired) {
            return;
        }
        for (int origin = 0; origin < m_members; ++origin) {
            Channel& pair = channel(origin, m_self);
            const bool overflowed = pair.merged.issued != pair.merged.retired;
            if (overflowed) {
                collectFrom(pair.merged, occasion, [&](Backlog backlog) {
                    pair.enclosure.range.offset = pair.low;
                    pair.enclosure.range.bytes = pair.high - pair.enclosure.range.offset;
                    pair.enclosure.range.count = 1;
                    if (backlog.first < backlog.due || isPolled(pair.enclosure, occasion)) {
                        read(origin, pair.enclosure, laterSighting(backlog.first < backlog.landed, occasion));
                    }
                });
            }
            collectFrom(pair.listed, occasion, [&](Backlog backlog) {
                const std::uint64_t recent = backlog.end - std::min(backlog.end, kPolledNotices);
                for (std::uint64_t i = backlog.first; i < backlog.end; ++i) {
                    i = i < backlog.due ? i : std::max(i, std::min(recent, pair.seen));
                    WriteNotice& notice = noticeAt(pair, i);
                    notice.event = overflowed ? 0 : notice.event; // a merged write may have replaced its data
                    if (i < backlog.due || i >= pair.seen || isPolled(notice, occasion)) {
                        read(origin, notice,
                             i >= pair.seen ? Sighting::First : laterSighting(i < backlog.landed, occasion));
                    }
                }
                pair.seen = backlog.end;
            });
        }
    }

    /// Calls `visit(notice)` for the listed notices that collect() has not seen yet, until it returns false.
    template <typename Visit>
    void forEachUnseen(Visit visit) const {
        if (member(m_self).announced == m_retired) {
            return;
        }
        for (int origin = 0; origin < m_members; ++origin) {
            const Channel& pair = channel(origin, m_self);
            for (std::uint64_t i = pair.seen, end = pair.listed.issued; i < end; ++i) {
                if (!visit(noticeAt(pair, i))) {
                    return;
                }
            }
        }
    }

  private:
    static constexpr std::uint64_t kPolledNotices = 16;
    static constexpr std::int64_t kPolledBytes = 64 << 10;

    using Counter = std::atomic<std::uint64_t>;
    struct alignas(64) Header {
        std::atomic<int> present;
    };
    struct alignas(64) Member {
        std::int64_t unit;
        Counter announced;
    };
    /// These count notices. The target writes `retired`, and the origin the others.
    struct Progress {
        Counter issued, completing, completed, retired;
    };
    struct alignas(64) Channel {
        Progress listed;
        Progress merged;
        std::atomic<std::int64_t> low, high;
        // These are the target's.
        std::uint64_t seen;
        WriteNotice enclosure;
    };
    /// The notices before `due` must be read, and those before `landed` for the last time.
    struct Backlog {
        std::uint64_t first, landed, due, end;
    };

    static std::size_t capacityFor(std::size_t members) {
        return std::clamp<std::size_t>(32768 / members, 256, 8192);
    }
    static Sighting laterSighting(bool isLast, Occasion occasion) {
        return occasion == Occasion::Poll && !isLast ? Sighting::Polled : Sighting::Again;
    }
    static bool isPolled(const WriteNotice& notice, Occasion occasion) {
        return occasion == Occasion::Poll && notice.range.bytes * notice.range.count <= kPolledBytes;
    }

    [[nodiscard]] Member& member(int number) const { return reinterpret_cast<Member*>(m_header + 1)[number]; }
    [[nodiscard]] Channel& channel(int origin, int target) const {
        return reinterpret_cast<Channel*>(&member(m_members))[target * m_members + origin];
    }
    [[nodiscard]] WriteNotice& noticeAt(const Channel& pair, std::uint64_t number) const {
        const auto ring = static_cast<std::size_t>(&pair - &channel(0, 0));
        return reinterpret_cast<WriteNotice*>(
            &channel(0, m_members))[ring * m_capacity + number % m_capacity];
    }

    void advance(int target, Counter Progress::*stage) {
        for (int i = std::max(target, 0); i < m_members && (target == kAll || i == target); ++i) {
            for (Progress* progress : {&channel(m_self, i).listed, &channel(m_self, i).merged}) {
                if (const std::uint64_t issued = progress->issued; progress->*stage != issued) {
                    progress->*stage = issued;
                }
            }
        }
    }

    template <typename Read>
    void collectFrom(Progress& progress, Occasion occasion, Read read) {
        // Only a completion that was reported before the memory is read retires a notice.
        const std::uint64_t first = progress.retired;
        const std::uint64_t landed = m_exposed ? first : progress.completed.load();
        const std::uint64_t completing = progress.completing;
        if (const std::uint64_t end = progress.issued; first != end) {
            read(Backlog{first, landed, occasion == Occasion::EpochEnd ? end : std::max(landed, completing),
                         end});
            m_retired += landed - first;
            progress.retired = landed;
        }
    }

    Header* m_header = nullptr;
    int m_members = 0;
    int m_self = 0;
    std::size_t m_capacity = 0;
    std::uint64_t m_retired = 0;
    bool m_exposed = false;
};

} // namespace stopline::preload
