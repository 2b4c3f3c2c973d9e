// Buffers of nonblocking and persistent operations, by request handle (Maruyama et al., section 3.3).
#pragma once

#include "tracelib/format/control/verify_control.h"
#include "tracelib/preload/logs/data/effects.h"

#include <utility>

namespace stopline::preload {

/// The table of those operations. CallLogger owns it. Entries are numbered from 1. Several can have one
/// handle: MPI shares a handle among operations that completed at once.
class PendingTransfers {
  public:
    struct Entry {
        HandleKey handle = 0;
        std::uint32_t next = 0;  ///< This is the next entry in its bucket, or among the free entries.
        std::uint64_t since = 0; ///< This is the number of calls before the one that made it.
        Word variable = 0;       ///< This is the address at which that call stored the handle.
        /// The number of a suspended call that may have completed it. MPI may then have reused the handle.
        std::uint64_t claimedBy = 0;
        bool hasOwnHandle = false; ///< This is certain for a receive, because it has a status.
        bool persistent = false;
        bool active = false;
        std::uint64_t startEvent = 0;
        std::uint64_t unwatchedSince = 0; ///< This is an event, or 0; see ArrivalWatch.
        // These describe a one-sided fetch.
        bool listed = false;
        int target = 0;
        HandleKey window = 0;
        std::uint32_t nextFetch = 0;
        EffectList effects;
    };

    /// Returns 0 without memory.
    std::uint32_t add(HandleKey handle) {
        std::uint32_t number = m_free;
        if (number != 0) {
            m_free = m_entries[number].next;
        } else if (m_entries.reserve(m_count + 2)) {
            number = ++m_count;
        } else {
            return 0;
        }
        m_entries[number].effects.clear();
        m_entries[number].claimedBy = 0;
        m_entries[number].hasOwnHandle = false;
        m_entries[number].unwatchedSince = 0;
        link(number, handle);
        return number;
    }
    void remove(std::uint32_t number) {
        unlink(number);
        m_entries[number].window = 0;
        m_entries[number].active = false;
        m_entries[number].next = m_free;
        m_free = number;
    }
    void rename(std::uint32_t number, HandleKey handle) {
        unlink(number);
        link(number, handle);
    }
    /// Returns the next entry of a handle after entry `after`, or its first one. Returns 0 if there is none.
    std::uint32_t find(HandleKey handle, std::uint32_t after = 0) {
        std::uint32_t number = after == 0 ? m_buckets[handle % kBuckets] : m_entries[after].next;
        while (number != 0 && m_entries[number].handle != handle) {
            number = m_entries[number].next;
        }
        return number;
    }
    /// Works like find(), but skips the entries of other threads' requests that have the same handle earlier
    /// or later.
    std::uint32_t findFor(std::uint64_t call, HandleKey handle, std::uint32_t after = 0) {
        std::uint32_t number = find(handle, after);
        while (number != 0 && (m_entries[number].claimedBy != 0 || m_entries[number].since >= call)) {
            number = find(handle, number);
        }
        return number;
    }
    /// Hides a request from findFor() until release(). Other requests that share its handle stay visible.
    void claim(std::uint64_t call, HandleKey handle, Word variable) {
        for (auto number = findFor(call, handle); number != 0; number = findFor(call, handle, number)) {
            if (Entry& entry = m_entries[number]; entry.hasOwnHandle || entry.variable == variable) {
                entry.claimedBy = call;
                return;
            }
        }
    }
    void release(std::uint64_t call, HandleKey handle) {
        for (auto number = find(handle); number != 0; number = find(handle, number)) {
            if (m_entries[number].claimedBy == call) {
                m_entries[number].claimedBy = 0;
            }
        }
    }
    Entry& operator[](std::uint32_t number) { return m_entries[number]; }

    /// Describes the table for the verifier, which reads the entries of another process.
    void describe(trace::TransferTables& tables) const {
        tables.entries = reinterpret_cast<std::uint64_t>(&m_entries);
        tables.count = reinterpret_cast<std::uint64_t>(&m_count);
        tables.entryBytes = sizeof(Entry);
        tables.activeOffset = offsetof(Entry, active);
        tables.effectsOffset = offsetof(Entry, effects);
        tables.effectBytesOffset = offsetof(Entry, effects) + EffectList::sizeOffset();
    }

    /// Makes the entry a fetch, which the end of its epoch completes unless its request does so first.
    void awaitEpoch(std::uint32_t number, HandleKey window, int target) {
        Entry& entry = m_entries[number];
        entry.window = window;
        entry.target = target;
        if (!std::exchange(entry.listed, true)) {
            entry.nextFetch = std::exchange(m_fetches, number);
        }
    }
    /// Visits and removes the fetches from one target of a window, or from all.
    template <typename Visit>
    void completeEpoch(HandleKey window, bool allTargets, int target, Visit visit) {
        for (std::uint32_t* place = &m_fetches; *place != 0;) {
            Entry& entry = m_entries[*place];
            if (entry.window == window && (allTargets || entry.target == target)) {
                visit(entry);
                remove(*place);
            }
            entry.listed = entry.window != 0;
            if (entry.listed) {
                place = &entry.nextFetch;
            } else {
                *place = entry.nextFetch;
            }
        }
    }

  private:
    void link(std::uint32_t number, HandleKey handle) {
        m_entries[number].handle = handle;
        m_entries[number].next = m_buckets[handle % kBuckets];
        m_buckets[handle % kBuckets] = number;
    }
    void unlink(std::uint32_t number) {
        std::uint32_t* place = &m_buckets[m_entries[number].handle % kBuckets];
        while (*place != number) {
            place = &m_entries[*place].next;
        }
        *place = m_entries[number].next;
    }

    static constexpr std::size_t kBuckets = 4093;
    std::uint32_t m_buckets[kBuckets] = {};
    Pool<Entry, 32> m_entries;
    std::uint32_t m_count = 0;
    std::uint32_t m_free = 0;
    /// This is the newest fetch. The list can have entries that were removed since.
    std::uint32_t m_fetches = 0;
};

} // namespace stopline::preload
