// The log of the job's own writes, one file per host in the store. It tells the versions of a file that the
// job produced from those that another program produced; see Provenance. Files are identified by inode, so a
// record stays valid across renames, links and inherited descriptors.
#pragma once

#include "tracelib/files/store.h"

#include <type_traits>

namespace stopline::files {

/// The directory of the logs. A store whose replays never publish has none, and logs nothing.
inline constexpr std::string_view kWriteLogs = "writes";

/// Identifies a version of a file by its size and modification time.
struct Version {
    std::uint64_t size = 0;
    std::int64_t modifiedNs = 0;

    [[nodiscard]] static Version of(const FileState& state) { return {state.size, state.modifiedNs}; }
    auto operator<=>(const Version&) const = default;
};

/// One write, or a burst of them. It is logged as Begun first, and again when it ends.
struct WriteRecord {
    enum class Kind : std::uint8_t {
        Begun,   ///< The writes start no later than `endNs`.
        Lapsed,  ///< The last write returned at `endNs`; the resulting version is unknown.
        Ended,   ///< The writes produced `after`.
        Created, ///< The job made the whole file.
        Read,    ///< The job opened a file for reading that it had changed.
    };
    std::uint64_t inode = 0;
    /// This identifies the thread and its host, because ranks do begin writes in the same nanosecond.
    std::uint64_t writer = 0;
    std::int64_t beginNs = 0;
    std::int64_t endNs = 0;
    Version before;
    Version after;
    std::uint64_t bytes = 0; ///< This many bytes were written in total.
    std::uint32_t run = 0;
    std::uint16_t modeBefore = 0;
    std::uint16_t modeAfter = 0;
    Kind kind = Kind::Begun;
    std::uint8_t appends = 0; ///< It is 1 if the file grew by exactly `bytes`.
    std::uint16_t host = 0;   ///< see hostKey()
    /// It lets the reader find the next record after one that a full disk has cut off.
    std::uint32_t check = 0;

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
/// Returns the real time in ns since 1970, also in a replay.
std::int64_t realTimeNs();
/// Returns false and sets errno on failure. A write that is missing from the log counts as another program's.
bool appendToWriteLog(const Store& store, const WriteRecord& record);
[[nodiscard]] sys::File openWriteLog(const Store& store);
/// Does the same with a descriptor from openWriteLog().
bool appendToWriteLog(const Store& store, int log, WriteRecord record);

} // namespace stopline::files
