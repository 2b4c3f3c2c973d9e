#pragma once

#include "replay/agent/logs/log_space.h"
#include "replay/agent/past/logged_rank.h"

#include <optional>

namespace stopline::agent {

/// Creates the files of a rank's data log, and decides how much of the log stays on the disk. RewindService
/// owns it, and BudgetKeeper drives it. firstByte() never decreases.
class LogBudget {
  public:
    LogBudget(LoggedRank& rank, const messages::Config& config);

    /// One of these two is called before the rank starts. The log's buffers take a small part of
    /// `memoryBytes`.
    void prepareForCheckpoints(std::uint64_t memoryBytes);
    void prepareForLongHistory();

    [[nodiscard]] const LogSpace& space() const { return m_space; }
    /// So many bytes of the log are kept.
    [[nodiscard]] std::uint64_t keptBytes() const { return m_keptBytes; }
    /// Older checkpoints have lost their log. It counts both streams together.
    [[nodiscard]] std::uint64_t firstByte() const { return m_firstByte; }

    /// Measures the disk, and ends the log if the job needs the room. `memoryRoom` counts if the disk is in
    /// memory.
    void measure(std::uint64_t memoryRoom);
    /// Adapts keptBytes() to the last measurement.
    void followShare();
    /// The disk is so full that the rest of the log has to go.
    [[nodiscard]] bool mustDiscardAll() const;
    /// Advances firstByte() until the rest fits.
    void limit();
    /// Frees the part of the log that no checkpoint needs. A replay may need it from `alsoNeeded` on.
    void discardUnneeded(const std::optional<trace::LogPosition>& alsoNeeded);
    /// Under a long history, the local log may take so many bytes that the history's writer has not read yet.
    [[nodiscard]] std::uint64_t measureBacklogRoom();

  private:
    LoggedRank& m_rank;
    LogSpace m_space;
    std::uint64_t m_keptBytes = 0;
    std::uint64_t m_firstByte = 0;
};

} // namespace stopline::agent
