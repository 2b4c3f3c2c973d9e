// Finds the call in which MPI fills the buffer of a pending request. A program that reads the buffer too
// early then sees the same data in a replay. See resources/docs/internals/trust.md.
#pragma once

#include "tracelib/preload/logs/data/pending_transfers.h"
#include "tracelib/preload/logs/data/stream_writer.h"

#include <optional>

namespace stopline::preload {

/// Compares each buffer with a copy around every call, within a share of the run time. A buffer that it gives
/// up gets PendingTransfers::Entry::unwatchedSince. CallLogger owns it, and must call open() first.
class ArrivalWatch {
  public:
    void open(LogState& state, PendingTransfers& pending) {
        m_state = &state;
        m_pending = &pending;
    }
    [[nodiscard]] bool idle() const { return m_used == 0; }
    /// This is a quick test to make before expect().
    [[nodiscard]] bool hasTime();

    /// Gives up the buffers that have changed since the last call.
    void beforeCall();
    /// Call it before the call that starts these transfers. `number` is their entry, or 0 if the call will
    /// make one.
    void expect(const LoggedCall& call, std::span<const std::byte> transfers, std::uint32_t number);
    /// Call it after that call.
    void activate(std::uint32_t number, std::uint32_t base);
    /// Call it after activate(). Marks the log if the request replaces an unwatched one, whose data it will
    /// never get.
    void markAbandoned(const LoggedCall& call, std::uint32_t number, EffectList& record) const;
    /// Logs the changes. Returns 0, or the errno of a failed write.
    int afterCall(EffectList& record, StreamWriter& contents);

    /// Call it before the data of a completed request is logged.
    void complete(PendingTransfers::Entry& entry, std::uint32_t base, EffectList& record);
    /// Returns the position of these final contents of a buffer, if the content stream has them already.
    std::optional<std::uint64_t> positionOf(std::uint32_t base, std::span<const std::byte> bytes);
    /// Call it at each checkpoint, because the log before it can be dropped.
    void noteCheckpoint();

  private:
    struct Buffer {
        std::uint32_t number = 0;
        Word start = 0;
        std::int64_t lookNs = 0;
        bool isFull = false;
        /// The content stream has the first `loggedBytes` of the copy at this position.
        std::uint64_t position = 0;
        std::uint64_t loggedBytes = 0;
        EffectList description;
        Pool<std::byte, 64> copy;

        Effect& effect() { return *reinterpret_cast<Effect*>(description.bytes().data()); }
    };

    /// Keeps the buffers for which `keeps` returns true.
    template <typename Keeps>
    void filter(Keeps keeps);
    /// Returns the packed contents. Returns null if there is no time for them, or the program has released
    /// the memory.
    const std::byte* look(Buffer& buffer);
    /// Stops watching the buffer. It always returns false.
    bool giveUp(const Buffer& buffer);
    int logChange(Buffer& buffer, const std::byte* now, EffectList& record, StreamWriter& contents);

    LogState* m_state = nullptr;
    PendingTransfers* m_pending = nullptr;
    Buffer m_buffers[64];
    std::uint64_t m_used = 0; ///< There is one bit for each buffer.
    std::uint64_t m_copyBytes = 0;
    std::int64_t m_creditNs = 0;
    std::int64_t m_creditedAt = 0;
    std::uint32_t m_refusals = 0;
    std::uint64_t m_unwatched = 0; ///< This counts the completions since the last checkpoint.
};

} // namespace stopline::preload
