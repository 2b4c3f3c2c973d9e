// The memory of a process below the agent.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <algorithm>
#include <fcntl.h>
#include <unistd.h>

namespace stopline::agent {

class ProcessBytes {
  public:
    explicit ProcessBytes(pid_t process)
        : m_file(::open(("/proc/" + std::to_string(process) + "/mem").c_str(), O_RDWR | O_CLOEXEC)) {}

    /// Shorter where the memory ends.
    [[nodiscard]] std::string read(std::uint64_t address, std::size_t size) const {
        std::string bytes(size, '\0');
        bytes.resize(
            std::size_t(std::max<ssize_t>(::pread(m_file.get(), bytes.data(), size, off_t(address)), 0)));
        return bytes;
    }
    /// Also changes code.
    [[nodiscard]] bool write(std::uint64_t address, std::string_view bytes) const {
        return ::pwrite(m_file.get(), bytes.data(), bytes.size(), off_t(address)) == std::ssize(bytes);
    }

  private:
    FileDescriptor m_file;
};

} // namespace stopline::agent
