#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace stopline::verify {

/// Memory that does not change while it is read: that of a stopped process, or of an image.
class ReadableMemory {
  public:
    ReadableMemory() = default;
    virtual ~ReadableMemory() = default;
    ReadableMemory(const ReadableMemory&) = delete;
    ReadableMemory& operator=(const ReadableMemory&) = delete;

    /// The result is shorter where the memory ends.
    [[nodiscard]] virtual std::string read(std::uint64_t address, std::uint64_t size) = 0;
    /// Returns 0 if the word cannot be read.
    [[nodiscard]] virtual std::uint64_t word(std::uint64_t address) {
        std::uint64_t value = 0;
        read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
        return value;
    }
    /// Returns a later address up to which the memory exists, or nothing if it does not exist here.
    [[nodiscard]] virtual std::optional<std::uint64_t> mappedEnd(std::uint64_t address) = 0;
};

} // namespace stopline::verify
