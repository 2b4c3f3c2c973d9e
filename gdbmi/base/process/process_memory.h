// Reads and writes the memory of another process. The kernel allows that to whoever may trace the process.
#pragma once

#include "gdbmi/base/process/file_descriptor.h"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <sys/types.h>
#include <tuple>
#include <vector>

namespace stopline::process {

/// The memory of another process, which may be running. Whoever needs that memory owns such an object. It
/// stays bound to the address space that the process had at the construction, and finds no memory after an
/// exec or the end.
class ProcessMemory {
  public:
    enum class Access : std::uint8_t { ReadOnly, ReadWrite };
    struct Region {
        enum class Kind : std::uint8_t { Stack, Static, Heap };
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        Kind kind = Kind::Heap;
    };

    explicit ProcessMemory(pid_t pid, Access access = Access::ReadWrite);

    /// Returns false if the memory could not be opened. The constructor has then set errno.
    [[nodiscard]] bool valid() const { return m_file.valid(); }
    [[nodiscard]] pid_t pid() const { return m_pid; }

    /// The result is shorter where the memory ends.
    [[nodiscard]] std::string read(std::uint64_t address, std::uint64_t size) const;
    /// Returns the number of bytes that it has read before the memory ends.
    [[nodiscard]] std::size_t readInto(std::uint64_t address, std::span<char> bytes) const;
    /// The same, but it tries readDirectly() first. Note the cost of that for a process with forks.
    [[nodiscard]] std::size_t readQuickly(std::uint64_t address, std::span<char> bytes) const;
    /// Bytes that cannot be read are 0.
    template <typename T>
    [[nodiscard]] T object(std::uint64_t address) const {
        T value{};
        std::ignore = readInto(address, {reinterpret_cast<char*>(&value), sizeof value});
        return value;
    }
    /// An unsigned number of at most 8 bytes. It is 0 if it cannot be read.
    [[nodiscard]] std::uint64_t word(std::uint64_t address, std::uint64_t size = sizeof(std::uint64_t)) const;
    /// It can also change code and other protected pages.
    [[nodiscard]] bool write(std::uint64_t address, std::string_view bytes) const;

    /// The private writable mappings, in ascending order.
    [[nodiscard]] std::vector<Region> regions() const;

  private:
    pid_t m_pid;
    FileDescriptor m_file;
};

// These two copy all bytes in one system call, or fail and set errno. They are faster than ProcessMemory, but
// respect the protection of pages, and some containers forbid them. They also pin the pages. Since
// Linux 5.19, that copies each page that the process shares with a fork.
[[nodiscard]] bool readDirectly(pid_t pid, std::uint64_t address, void* to, std::size_t size);
[[nodiscard]] bool writeDirectly(pid_t pid, std::uint64_t address, std::string_view bytes);

/// The state of one page of a process, in the form of /proc/PID/pagemap.
struct PageState {
    std::uint64_t bits = 0;

    [[nodiscard]] bool isPresentOrSwapped() const { return (bits >> 62) != 0; }
    /// Returns true for a page of a file or of shared memory. A private copy of such a page does not count.
    [[nodiscard]] bool isOfFile() const { return (bits >> 61 & 1) != 0; }
    /// A guard page counts as swapped, and cannot be read.
    [[nodiscard]] bool isGuard() const { return (bits >> 58 & 1) != 0; }
};

/// The page table of another process. Reading it makes no page present.
class PageMap {
  public:
    explicit PageMap(pid_t pid);

    /// Returns false if the table could not be opened. The constructor has then set errno.
    [[nodiscard]] bool valid() const { return m_file.valid(); }
    /// Fills in all of `pages`, starting with the page that contains `address`, or returns false.
    [[nodiscard]] bool read(std::uint64_t address, std::span<PageState> pages) const;

  private:
    FileDescriptor m_file;
};

} // namespace stopline::process
