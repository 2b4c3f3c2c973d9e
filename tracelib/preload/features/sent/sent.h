// What the rank sends, as a running hash: put into the log of values now and then, and compared with the one in the log that
// a re-execution follows. Only the main thread's, in the order of its calls.
#pragma once

#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/features/sent/sent_samples.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/dialect.h"
#include "tracelib/preload/features/sent/heap.h"
#include "tracelib/preload/base/pool.h"

#include "tracelib/format/functions.h"
#include "tracelib/format/logs/values.h"

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace stopline::preload {

struct Args;

/// One instance, in static memory, without constructor.
class Sent {
  public:
    static constexpr std::uint64_t kEvery = 4096; ///< messages between two marks in the log

    Heap heap; ///< it looks at buffers too, for a while

    /// Asked for by every call that has a buffer, of any thread; all else only where it is on.
    [[nodiscard]] bool on() const { return m_on.load(std::memory_order_relaxed); }
    void setOn(bool on) { m_on.store(on, std::memory_order_relaxed); }

    /// When the value log is open: chooses the version of the hashes in the log that is followed, and notes it in the new one.
    void begin();
    /// A message that is about to be sent, its begin recorded.
    void add(const void* buffer, std::int64_t count, MPI_Datatype datatype, MPI_Comm comm) {
        if (looksAtCall()) [[unlikely]] {
            addMessage(buffer, count, datatype, comm);
        }
    }
    /// What the rank contributes to a collective, if that is one piece of memory.
    void contribute(trace::FunctionId function, const Args& a) {
        if (looksAtCall()) [[unlikely]] {
            addContribution(function, a);
        }
    }
    /// A persistent send, by the serial of its request; its messages are sent by start().
    void remember(std::uint32_t serial, const Args& a);
    void start(std::uint32_t serial);
    void forget(std::uint32_t serial);
    /// Compares all that has been sent with the log that is followed, where that has a hash of it.
    void compare() const;
    /// Puts the hash into the log as it is now.
    void mark();

  private:
    struct Persistent {
        std::uint32_t serial;
        const void* buffer;
        std::int64_t count;
        MPI_Datatype datatype; ///< ours: the user may free his
        MPI_Comm comm;
    };
    /// Counts the call. This is all that most calls cost.
    bool looksAtCall() { return thread.ordinal == 0 && (valueLog.hashesSent || m_samples.countCall() || heap.wantsBuffers()); }
    void addMessage(const void* buffer, std::int64_t count, MPI_Datatype datatype, MPI_Comm comm);
    void addContribution(trace::FunctionId function, const Args& a);
    Persistent* find(std::uint32_t serial);
    void hashPacked(const void* buffer, std::int64_t count, MPI_Datatype datatype, MPI_Comm comm);
    void extend(const std::byte* bytes, std::size_t size);
    void publish();

    std::atomic<bool> m_on{false};
    SentSamples m_samples; ///< in place of the running hash, without --check-data
    bool m_version1 = false;
    bool m_skipped = false; ///< a buffer that seemed to be invalid
    std::uint64_t m_hash = 0;
    std::uint64_t m_count = 0;
    std::size_t m_persistents = 0;
    Pool<Persistent, 16> m_persistent;
    Pool<std::byte, 4096> m_packed;
};
extern Sent sent;

} // namespace stopline::preload
