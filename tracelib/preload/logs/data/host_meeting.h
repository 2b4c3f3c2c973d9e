// Gives the ranks of one host common memory around a collective call, without a message or a named file.
#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::preload {

/// The first rank binds an abstract socket that is named after the key, and owns a memory file. The others
/// learn its pid from the socket, and open the file through /proc. WindowLogger owns one, for the window that
/// is being created.
class HostMeeting {
  public:
    /// Call it before the collective. Returns zeroed memory, or null.
    void* join(std::uint64_t key, std::size_t bytes);
    /// Call it after the collective. The memory stays mapped.
    void leave();

  private:
    long m_socket = -1;
    long m_file = -1;
};

} // namespace stopline::preload
