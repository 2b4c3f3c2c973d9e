#pragma once

#include "gdbmi/mi/mi_record.h"

#include <string>
#include <string_view>
#include <unordered_map>

namespace stopline::mi {

/// Keeps the records of recent lines, so that a reply which many gdbs give is parsed once. Lines that differ
/// only in their tokens count as equal.
class ParsedLines {
  public:
    /// The gdbs of one thread share this object.
    [[nodiscard]] static ParsedLines& ofThisThread();

    /// Returns the same as parseLine().
    [[nodiscard]] Record parse(std::string_view line);

  private:
    struct LineHash : std::hash<std::string_view> {
        using is_transparent = void; // NOLINT(readability-identifier-naming): the standard's name
    };

    std::unordered_map<std::string, Record, LineHash, std::equal_to<>> m_records;
    std::size_t m_bytes = 0; ///< This is the total length of the lines in `m_records`.
};

} // namespace stopline::mi
