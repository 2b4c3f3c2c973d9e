#pragma once

#include "tracelib/files/disk_flag.h"
#include "tracelib/files/store.h"

#include <cstdint>
#include <string>

namespace stopline::agent {

/// A rank's share of the file system that holds the data logs of its host. The program may need that space.
/// LogBudget owns it. The share and the shortage are those of the last measurement.
class LogSpace {
  public:
    /// `hostBytes` is the user's budget for the host, or zero for the default.
    LogSpace(std::string directory, std::uint64_t hostBytes, std::uint64_t localRanks);

    [[nodiscard]] const std::string& directory() const { return m_directory; }
    [[nodiscard]] bool measurementIsDue() const;
    /// `logBytes` is the size of this rank's log. `memoryRoom` counts if the file system is in memory.
    void measure(std::uint64_t logBytes, std::uint64_t memoryRoom);

    /// By default the logs take no more than they leave free, so the share shrinks as the disk fills.
    [[nodiscard]] std::uint64_t share() const { return m_share; }
    /// The errno to give if the whole log has to go, because little is left or a write waits; otherwise 0.
    [[nodiscard]] int shortage() const { return m_shortage; }

  private:
    std::string m_directory;
    dev_t m_device;
    std::optional<files::Store> m_store; ///< The job's file store, if it lies on the same file system.
    files::DiskFlag m_holdsLog;
    files::DiskFlag m_needsRoom;
    std::uint64_t m_localRanks;
    bool m_chosen;
    std::uint64_t m_largestShare = 0;
    std::uint64_t m_share = 0;
    int m_shortage = 0;
    std::int64_t m_nextMeasurement = 0;
};

} // namespace stopline::agent
