// Hashes the data that the program writes between two MPI calls, so that a replay can compare its own.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// The process has one instance, `writtenData`. The live rank calls log() at an MPI call, and a replay calls
/// compare().
class WrittenData {
  public:
    enum Kind : std::uint8_t { kOutput, kTextFile, kBinaryFile, kKinds };

    /// Call it after a write to standard output, standard error or a file. Any thread may call this.
    void note(int fd, std::span<const std::byte> bytes);
    [[nodiscard]] bool empty() const { return !m_hasWrites; }
    // Both begin new hashes.
    void log(EffectList& record);
    void compare(const LoggedCall& call, std::span<const std::byte> effects);

  private:
    struct Sum {
        std::int64_t writes = 0;
        std::uint64_t hash = 0;
        bool hasUnsetBytes = false;
    };

    Sum m_sums[kKinds];
    bool m_hasWrites = false;
    /// The writes no longer correspond: several threads make them, or buffers are flushed at other times.
    std::atomic<bool> m_isOff[kKinds] = {};
};
extern WrittenData writtenData;

} // namespace stopline::preload
