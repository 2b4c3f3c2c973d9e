#pragma once

#include "replay/protocol/mark.h"

#include <string>
#include <string_view>

namespace stopline::seek {

/// The memory of another process.
class ProcessMemory {
  public:
    struct Region {
        enum class Kind : std::uint8_t { Stack, Static, Heap };
        Address begin = 0;
        Address end = 0;
        Kind kind = Kind::Heap;
    };

    explicit ProcessMemory(int pid);
    ~ProcessMemory();
    ProcessMemory(const ProcessMemory&) = delete;
    ProcessMemory& operator=(const ProcessMemory&) = delete;

    /// Shorter where the memory ends.
    [[nodiscard]] int pid() const { return m_pid; }
    [[nodiscard]] std::string read(Address address, std::uint64_t size) const;
    /// 0 if it cannot be read.
    [[nodiscard]] std::uint64_t word(Address address, std::uint64_t size = sizeof(std::uint64_t)) const;
    /// Also changes code.
    [[nodiscard]] bool write(Address address, std::string_view bytes) const;
    /// Of the stopped main thread; 0 if it runs.
    [[nodiscard]] Address stackPointer() const;
    /// The private writable mappings, in ascending order.
    [[nodiscard]] std::vector<Region> regions() const;

  private:
    int m_pid;
    int m_file;
};

} // namespace stopline::seek
