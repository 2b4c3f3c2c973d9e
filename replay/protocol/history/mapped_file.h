#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace stopline::history {

/// Owns a shared mapping of a whole file. The views that it returns are valid as long as it lives.
class MappedFile {
  public:
    enum class Access : std::uint8_t { Read, Write };

    /// Throws HistoryError, whose text calls the file `name`.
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
