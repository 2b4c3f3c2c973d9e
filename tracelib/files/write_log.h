// The log of the job's own writes, one file per host in the store. It tells the versions of a file that the
// job produced from those that another program produced; see Provenance. Files are identified by inode, so a
// record stays valid across renames, links and inherited descriptors.
#pragma once

#include "tracelib/files/store.h"

#include <type_traits>

namespace stopline::files {

/// The directory of the logs. A store whose replays never publish has none, and logs nothing.
inline constexpr std::string_view kWriteLogs = "writes";

struct Version {
    std::uint64_t size = 0;
    std::int64_t modifiedNs = 0;

    [[nodiscard]] static Version of(const FileState& state) { return {state.size, state.modifiedNs}; }
    auto operator<=>(const Version&) const = default;
};

/// One write, or a burst of them. It is logged as Begun first, and again when it ends.
struct WriteRecord {
    enum class Kind : std::uint8_t {
        Begun,   ///< the writes start no later than `endNs`
        Lapsed,  ///< the last write returned at `endNs`; the resulting version is unknown
        Ended,   ///< the writes produced `after`
        Created, ///< the job made the whole file
        Read,    ///< the job opened a file for reading that it had changed
    };
    std::uint64_t inode = 0;
    std::uint64_t writer = 0; ///< the thread and its host. Ranks do begin writes in the same nanosecond.
    std::int64_t beginNs = 0;
    std::int64_t endNs = 0;
    Version before;
    Version after;
    std::uint64_t bytes = 0; ///< written in total
    std::uint32_t run = 0;
    std::uint16_t modeBefore = 0;
    std::uint16_t modeAfter = 0;
    Kind kind = Kind::Begun;
    std::uint8_t appends = 0; ///< 1: the file grew by exactly `bytes`
    std::uint16_t host = 0;   ///< see hostKey()
    std::uint32_t check = 0;  ///< lets the reader find the next record after one that a full disk has cut off

    [[nodiscard]] std::uint32_t checksum() const;
    [[nodiscard]] static WriteRecord of(Kind kind, const FileState& state, std::uint16_t host,
                                        std::int64_t timeNs);
    void end(const FileState& state);
};
static_assert(std::has_unique_object_representations_v<WriteRecord>,
              "records are written as bytes, so they have no padding");

/// Tells apart the local files of different hosts, whose inode numbers may be equal. An empty name, which
/// stands for shared files, gives 0.
std::uint16_t hostKey(std::string_view host);
/// The real time in ns since 1970, also in a replay.
std::int64_t realTimeNs();
/// Returns false and sets errno on failure. A write that is missing from the log counts as another program's.
bool appendToWriteLog(const Store& store, const WriteRecord& record);
[[nodiscard]] sys::File openWriteLog(const Store& store);
/// The same with a descriptor from openWriteLog().
bool appendToWriteLog(const Store& store, int log, WriteRecord record);

} // namespace stopline::files
