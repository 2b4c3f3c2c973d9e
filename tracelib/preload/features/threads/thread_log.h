// The streams of format/logs/thread_log.h. The live rank writes them, and a replay reads them.
#pragma once

#include "tracelib/preload/rank/process/checkpoint_signal.h"
#include "tracelib/preload/rank/process/rank.h"

#include <optional>

namespace stopline::preload {

using trace::ThreadStep;

/// Sends the calling thread the checkpoint signal that it has put off, once it may take it.
inline void takePendingSignal() {
    if (thread.signalPending && !thread.inStep && !thread.hasTurn) [[unlikely]] {
        thread.signalPending = false;
        CheckpointSignal::send(kernel(SYS_gettid));
    }
}

/// While it exists in the live rank, no checkpoint is taken, so the process stays live. The thread's libc
/// calls are no steps of their own.
class StepScope {
  public:
    StepScope() { set(true); }
    ~StepScope() {
        set(m_before);
        takePendingSignal();
    }
    StepScope(const StepScope&) = delete;
    StepScope& operator=(const StepScope&) = delete;

  private:
    static void set(bool inside) {
        std::atomic_signal_fence(std::memory_order_seq_cst);
        thread.inStep = inside;
        std::atomic_signal_fence(std::memory_order_seq_cst);
    }

    bool m_before = thread.inStep;
};

/// Some consecutive words of a thread's stream, as one record of the call stream has them.
struct StepBlock {
    std::uint64_t position; ///< This is the position of the record.
    std::uint64_t firstWord;
    std::uint64_t words;

    [[nodiscard]] bool has(std::uint64_t word) const { return word - firstWord < words; }
};

/// A place in the calling thread's stream. A copy can look ahead. It has no pointer; see LogReading.
struct StepCursor {
    std::uint64_t word;
    std::uint64_t calls;   ///< This is the count in the last ThreadStep::Kind::Calls.
    std::uint64_t scanned; ///< The records that follow `block` lie after this position of the call stream.
    StepBlock block;
    std::uint64_t stepEnd; ///< The operands of the last step that next() has returned end before this word.
};
extern __thread StepCursor stepCursor __attribute__((tls_model("initial-exec")));

/// The process has one instance, `threadLog`. Each thread writes or reads only its own stream, except that
/// flush() copies those of all threads.
class ThreadLog {
  public:
    /// Do not call it for a log before version 3.
    void open(trace::DataControl& control);
    /// Call it when the process begins to replay at this position of the call stream.
    void startReplay(std::uint64_t position) { m_start = m_start != 0 ? m_start : position; }
    /// Call it in a restored replay, whose log begins at this position.
    void forgetLogBefore(std::uint64_t position) { m_start = position; }
    /// Call it when the program has started a thread whose steps are to be logged.
    void activate() { m_hasThreads.store(true, std::memory_order_relaxed); }

    [[nodiscard]] bool isOpen() const { return m_control != nullptr; }
    [[nodiscard]] bool isActive() const {
        return m_hasThreads.load(std::memory_order_relaxed) && isOpen() && rank.logMode != LogMode::Off;
    }
    /// Returns true if the calling thread has a stream, and may use it now.
    [[nodiscard]] bool servesThread() const {
        return isActive() && thread.slot != 0 && rank.owner && !thread.inStep;
    }
    /// Does the same, for a call that the program itself makes.
    [[nodiscard]] bool servesProgram() const {
        return servesThread() && !thread.inLibrary && !thread.inInput;
    }

    // The live rank calls these inside a StepScope.
    /// Appends a step. Its operands must follow.
    void put(ThreadStep step) { put(step, completedCalls()); }
    /// For a step with a turn, `calls` must be read before that is drawn. A later call can follow a later
    /// turn, and a replay would then wait for both in a circle.
    void put(ThreadStep step, std::uint64_t calls);
    [[nodiscard]] std::uint64_t completedCalls() const {
        return m_control->calls.load(std::memory_order_acquire);
    }
    void put(std::uint64_t word);
    void put(std::span<const std::byte> bytes);
    /// Copies the new words of all threads to the call stream.
    void flush();
    [[nodiscard]] std::uint64_t lengthOf(unsigned slot) const {
        return m_control->threads[slot].length.load();
    }

    // A replay calls these.
    /// Returns the next step that is complete, without those of the kind Calls. Its operands are read next.
    std::optional<ThreadStep> next(StepCursor& cursor, bool withAtomics = false) const {
        return nextOf(thread.slot - 1U, cursor, withAtomics);
    }
    std::optional<std::uint64_t> read(StepCursor& cursor) const { return readOf(thread.slot - 1U, cursor); }
    /// Returns the least position in the call stream that a slot's thread needs from the cursor on, or
    /// UINT64_MAX. It looks only as far as the steps that follow the rank's next call.
    [[nodiscard]] std::uint64_t firstUnreadRecord(unsigned slot, StepCursor cursor,
                                                  std::uint64_t calls) const;
    /// Returns true if the log has a step of another thread than the calling one.
    [[nodiscard]] bool hasOtherThreads() const;
    /// These return the totals of all threads, modulo 2^32. They are unknown for a stored log.
    [[nodiscard]] std::optional<std::uint32_t> turns() const { return total(&trace::ThreadRing::turns); }
    [[nodiscard]] std::optional<std::uint32_t> atomics() const { return total(&trace::ThreadRing::atomics); }

  private:
    [[nodiscard]] std::optional<std::uint32_t>
    total(std::atomic<std::uint32_t> trace::ThreadRing::*count) const;
    void flush(unsigned slot);
    bool findBlock(unsigned slot, StepCursor& cursor) const;
    std::optional<ThreadStep> nextOf(unsigned slot, StepCursor& cursor, bool withAtomics) const;
    std::optional<std::uint64_t> readOf(unsigned slot, StepCursor& cursor) const;

    trace::DataControl* m_control = nullptr;
    std::atomic<bool> m_hasThreads{false};
    std::uint64_t m_start = 0;
    std::atomic<bool> m_flushing{false}; ///< This lock guards m_flushed.
    std::atomic<std::uint64_t> m_flushed[trace::kThreadSlots] = {};
    std::atomic<std::uint64_t> m_changed[trace::kThreadSlots / 64] = {}; ///< There is one bit for each slot.
    /// These are the bits of m_changed at the last flush.
    std::atomic<std::uint64_t> m_changedBefore[trace::kThreadSlots / 64] = {};
};
extern ThreadLog threadLog;

} // namespace stopline::preload
