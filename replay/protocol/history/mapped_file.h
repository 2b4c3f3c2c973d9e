#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace stopline::history {

/// A shared mapping of a whole file.
class MappedFile {
  public:
    enum class Access : std::uint8_t { Read, Write };

    /// Throws HistoryError, which has this name of the file.
    MappedFile(int file, Access access, const std::string& name);
    ~MappedFile();
    MappedFile(const MappedFile&) = delete;
    MappedFile& operator=(const MappedFile&) = delete;

    [[nodiscard]] std::span<std::byte> bytes() const { return m_bytes; }
    [[nodiscard]] std::string_view text() const {
        return {reinterpret_cast<const char*>(m_bytes.data()), m_bytes.size()};
    }

  private:
    std::span<std::byte> m_bytes;
};

} // namespace stopline::history
