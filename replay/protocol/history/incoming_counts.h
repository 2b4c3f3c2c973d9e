// At a cut, each rank stores how many messages it has sent, and needs to know how many were sent to it. The
// recorder sorts the counts by receiver once, so that no rank has to read those of the whole job.
#pragma once

#include "replay/protocol/history/history_folder.h"
#include "replay/protocol/history/history_records.h"

#include <optional>
#include <span>

namespace stopline::history {

/// What all senders had sent to one rank at their cuts.
struct IncomingCounts {
    SentCounts counts = {};
    std::uint64_t handovers = 0; ///< The senders have written this many for the rank before their cuts.
};

/// The recorder keeps about this many counts in memory, which take 32 MiB.
inline constexpr std::size_t kMostUnroutedCounts = std::size_t{1} << 20;

// These throw HistoryError.
/// Reads the counts that all ranks have stored for the set, and appends each receiver's share to the file of
/// its host. Returns the bytes that it has added.
std::uint64_t routeCounts(const HistoryFolder& folder, std::uint64_t set,
                          std::span<const std::uint32_t> hostOfRank,
                          std::size_t mostInMemory = kMostUnroutedCounts);
/// Returns nothing unless the whole result of routeCounts() for the rank is in the file of its host.
[[nodiscard]] std::optional<IncomingCounts> readIncomingCounts(const HistoryFolder& folder, std::uint64_t set,
                                                               std::uint64_t host, std::int32_t rank);
/// Finds the same in the counts of all senders. The sets of earlier releases need that.
[[nodiscard]] IncomingCounts searchIncomingCounts(const HistoryFolder& folder, std::uint64_t set,
                                                  std::uint64_t hosts, std::int32_t ranks, std::int32_t rank);

} // namespace stopline::history
