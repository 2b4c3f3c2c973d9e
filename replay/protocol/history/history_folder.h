// The files of one job's history, and the signed records in them. See resources/docs/internals/history.md.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <cstdint>
#include <functional>
#include <string>
#include <tuple>

namespace stopline::history {

/// Each host has one file of each kind in each set. All its ranks append to it.
enum class FileKind : std::uint8_t {
    Images, ///< only their data, in pieces
    States, ///< records of the kinds Image, Ledger, FloatFlags, SharedPieces and Reservation
    Counts,
    Log, ///< from the set's cut to the next one
    Handovers,
};

enum class RecordKind : std::uint32_t {
    Image = 1,
    Ledger,
    Counts,
    LogBlock,
    Index,
    FloatFlags,
    Handover,
    HandoverTotals,
    SharedPieces,
    Reservation,
    IncomingCounts
};

struct SetFile {
    std::uint64_t set = 0;
    std::uint64_t host = 0;
    FileKind kind = FileKind::Log;
};

/// All members that use a file throw HistoryError.
struct HistoryFolder {
    std::string path = {};
    std::string key = {}; ///< secret; it signs all records

    [[nodiscard]] std::string pathOf(const SetFile& file) const;
    /// Creates the file for its owner alone. Each write goes to its end.
    [[nodiscard]] FileDescriptor openToAppend(const SetFile& file) const;
    /// Does the same for writes at reserved places.
    [[nodiscard]] FileDescriptor openToWrite(const SetFile& file) const;
    /// Returns the bytes that it has added. With `flushes`, other hosts can then read them.
    std::uint64_t append(const SetFile& file, RecordKind kind, std::int32_t rank, std::string_view payload,
                         bool flushes) const;

    /// Gets the kind, the rank and the payload. It returns false to end the reading.
    using Visitor = std::function<bool(RecordKind, std::int32_t, std::string_view)>;
    static constexpr std::int32_t kAllRanks = -1;
    /// Visits the intact records of a rank from an offset on, and passes over damage. Returns the offset
    /// after the last of them. A missing file has none.
    std::uint64_t read(const SetFile& file, std::int32_t rank, const Visitor& visit,
                       std::uint64_t from = 0) const;

    /// A record with its signature. `place` ties it to its set.
    [[nodiscard]] std::string frame(std::uint64_t place, RecordKind kind, std::int32_t rank,
                                    std::string_view payload) const;
    /// As read(), for bytes in memory.
    std::uint64_t scan(std::string_view bytes, std::uint64_t place, std::int32_t rank, const Visitor& visit,
                       std::uint64_t from = 0) const;
    /// The key of one image's signature.
    [[nodiscard]] std::string imageKey(std::uint64_t set, std::int32_t rank) const;

    auto fields() { return std::tie(path, key); }
};

/// Writes at a place of a file. Throws HistoryError.
void writeWholeAt(int file, std::string_view bytes, std::uint64_t offset, const std::string& path);
/// One write, so that the bytes stay together in a file to which others append. Throws HistoryError.
void appendWhole(int file, std::string_view bytes, const std::string& path);

} // namespace stopline::history
