// A binary file that does not describe its contents.
#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <string_view>

namespace stopline::data_files {

/// Reads the bytes of one file, which stays open as long as the object exists. It knows nothing of their
/// types: the caller has them from the user or from the recorded write. All functions throw
/// std::runtime_error with a reason for the user.
class RawFile {
  public:
    explicit RawFile(const std::string& path);

    [[nodiscard]] std::uint64_t size() const { return m_size; }
    /// Returns fewer bytes at the end of the file.
    [[nodiscard]] std::string read(std::uint64_t offset, std::uint64_t bytes);
    [[nodiscard]] Element elementAt(std::uint64_t offset, Element::Type type, bool isSwapped = false);
    /// Returns the length of the zeros at the start, in whole doubles.
    [[nodiscard]] std::uint64_t leadingHole();

  private:
    std::ifstream m_stream;
    std::uint64_t m_size = 0;
    std::uint64_t m_position = 0;
};

/// Returns 0 beyond the end. A swapped number has the other byte order than the host.
template <typename Number>
[[nodiscard]] Number numberAt(std::string_view bytes, std::size_t offset, bool isSwapped = false) {
    std::array<char, sizeof(Number)> own{};
    if (offset + own.size() <= bytes.size()) {
        std::copy_n(bytes.data() + offset, own.size(), own.data());
    }
    if (isSwapped) {
        std::ranges::reverse(own);
    }
    return std::bit_cast<Number>(own);
}

[[nodiscard]] double realAt(std::string_view bytes, std::size_t offset, Element::Type type,
                            bool isSwapped = false);
/// Untyped bytes are taken in groups as wide as a double.
[[nodiscard]] std::size_t widthOf(Element::Type type);
/// Returns true for the NaN that arithmetic makes. Small negative integers have the bits of other NaNs.
[[nodiscard]] bool isDefaultNan(double value);

} // namespace stopline::data_files
