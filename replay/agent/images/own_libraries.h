// The libraries that Stopline preloads into a rank. An image carries them, because they are part of its
// state. It only names the program and the other libraries, which may be replaced while the job runs.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/checkpoint_image.h"

#include <functional>
#include <map>
#include <sys/types.h>

namespace stopline::agent {

/// Keeps the files open, since Stopline may be upgraded or removed while the job runs. FlightService owns
/// those of a live rank.
class OwnLibraries {
  public:
    /// Call it before the rank starts. A missing file is ignored.
    void hold(const std::string& path);
    /// Holds the program and the libraries that the process has mapped, also those of the system.
    void holdUsersCode(pid_t process);
    /// A path to the bytes that the rank has loaded from `mapped`. Empty for any other file.
    [[nodiscard]] std::string sourceOf(const std::string& mapped) const;
    /// Passes the bytes of those that the process maps to `sink`. Throws ImageError.
    [[nodiscard]] std::vector<CarriedFile> save(pid_t process,
                                                const std::function<void(std::string_view)>& sink) const;

  private:
    std::map<std::string, FileDescriptor> m_files; ///< by their paths in /proc/PID/maps
    std::map<std::string, FileDescriptor> m_usersFiles;
};

} // namespace stopline::agent
