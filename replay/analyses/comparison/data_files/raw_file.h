// A binary file that does not describe its contents.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <functional>
#include <optional>
#include <string_view>

namespace stopline::data_files {

/// Bytes that all seem to have one type.
struct RawPiece {
    std::uint64_t offset = 0;
    std::string_view bytes;
    Element::Type type = Element::Type::None;
    bool isMarker = false;  ///< the length before or after a Fortran record
    bool isSwapped = false; ///< it has the other byte order than the host

    /// 0 beyond the end.
    [[nodiscard]] double valueAt(std::size_t at) const;
};

class RawFile {
  public:
    /// Throws std::runtime_error, as the other functions do.
    explicit RawFile(const std::string& path);

    [[nodiscard]] std::uint64_t size() const { return m_size; }
    /// Fewer bytes at the end of the file.
    [[nodiscard]] std::string read(std::uint64_t offset, std::uint64_t bytes);
    [[nodiscard]] Element elementAt(std::uint64_t offset, Element::Type type, bool isSwapped);
    /// The piece that has this byte, without its bytes.
    [[nodiscard]] RawPiece pieceAt(std::uint64_t offset);
    /// The length of the zeros at the start, in whole doubles.
    [[nodiscard]] std::uint64_t leadingHole();
    /// Covers the file from an offset on, until `visit` returns false.
    void forEachPiece(std::uint64_t from, const std::function<bool(const RawPiece&)>& visit);

  private:
    [[nodiscard]] std::uint64_t markerAt(std::uint64_t offset);
    [[nodiscard]] bool hasRecords(std::uint64_t from, bool isSwapped);
    bool visitData(std::uint64_t from, std::uint64_t end, const std::function<bool(const RawPiece&)>& visit);

    std::ifstream m_stream;
    std::uint64_t m_size = 0;
    std::uint64_t m_position = 0;
    std::optional<bool> m_hasSwappedRecords; ///< nothing without records
};

/// 0 beyond the end.
template <typename Number>
[[nodiscard]] Number numberAt(std::string_view bytes, std::size_t offset, bool isSwapped) {
    std::array<char, sizeof(Number)> own{};
    if (offset + own.size() <= bytes.size()) {
        std::copy_n(bytes.data() + offset, own.size(), own.data());
    }
    if (isSwapped) {
        std::ranges::reverse(own);
    }
    return std::bit_cast<Number>(own);
}

/// Untyped bytes are taken in groups as wide as a double.
[[nodiscard]] std::size_t widthOf(Element::Type type);
/// True for the NaN that arithmetic makes. Small negative integers have the bits of other NaNs.
[[nodiscard]] bool isDefaultNan(double value);
/// False for most values that come from the bytes of other types.
[[nodiscard]] bool isPlausible(double value);

} // namespace stopline::data_files
