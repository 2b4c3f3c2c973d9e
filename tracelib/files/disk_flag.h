// Flags by which a user's processes on one host talk about a file system, even when it is full. A flag is a
// name among the abstract sockets, so it vanishes with its process.
#pragma once

#include <cstdint>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/un.h>

namespace stopline::files {

/// One such flag. The object owns the socket, so a flag that it has raised is lowered when it is destroyed.
class DiskFlag {
  public:
    enum class Meaning : std::uint8_t {
        HoldsLog,  ///< An agent keeps a data log there.
        NeedsRoom, ///< A write of the program waits for space.
    };

    DiskFlag(Meaning meaning, dev_t device);
    ~DiskFlag();
    DiskFlag(const DiskFlag&) = delete;
    DiskFlag& operator=(const DiskFlag&) = delete;

    /// Has no effect while another process has raised the flag, so repeat it from time to time.
    void raise();
    [[nodiscard]] bool isRaised() const;

  private:
    /// Returns a socket on which bind or connect has succeeded, or -1.
    [[nodiscard]] long socketAfter(long systemCall) const;

    sockaddr_un m_address{};
    long m_socket = -1;
};

} // namespace stopline::files
