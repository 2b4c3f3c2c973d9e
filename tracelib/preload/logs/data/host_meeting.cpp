#include "tracelib/preload/logs/data/host_meeting.h"

#include "tracelib/format/control/timeout_report.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"

#include <cerrno>
#include <cinttypes>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>
#include <utility>

namespace stopline::preload {

namespace {

/// 0 unless a process of this user listens at the address.
long listenerAt(long socket, const sockaddr_un& address) {
    constexpr timespec kPause{0, 1'000'000};
    // The owner may be between bind and listen.
    for (int left = 5000; kernel(SYS_connect, socket, &address, sizeof address) == -ECONNREFUSED; --left) {
        if (left == 0) {
            trace::reportTimeout("another rank of a window");
            break;
        }
        kernel(SYS_nanosleep, &kPause, 0);
    }
    ucred peer{};
    socklen_t size = sizeof peer;
    kernel(SYS_getsockopt, socket, SOL_SOCKET, SO_PEERCRED, &peer, &size);
    return peer.uid == kernel(SYS_geteuid) ? peer.pid : 0;
}

enum class Link : std::uint8_t { Wanted, Other, Forbidden };

Link readLink(long directory, const char* path, const char* wanted) {
    char target[128] = {};
    if (kernel(SYS_readlinkat, directory, path, target, sizeof target - 1) == -EACCES) {
        return Link::Forbidden;
    }
    return std::strstr(target, wanted) != nullptr ? Link::Wanted : Link::Other;
}

long openMemoryFileOf(long pid, const char* name) {
    char path[64];
    std::snprintf(path, sizeof path, "/proc/%ld/fd", pid);
    NumberedEntries list(path);
    for (int number = list.next(); number >= 0; number = list.next()) {
        std::snprintf(path, sizeof path, "%d", number);
        const Link link = readLink(list.descriptor(), path, name);
        // From another user namespace the link cannot be read, and the agent opens only Stopline's own files.
        const long file = link != Link::Other ? reopenDescriptor(pid, number, O_RDWR | O_CLOEXEC) : -1;
        std::snprintf(path, sizeof path, "/proc/self/fd/%ld", file);
        if (file >= 0 && readLink(AT_FDCWD, path, name) == Link::Wanted) {
            return file;
        }
        kernel(SYS_close, file);
    }
    return -1;
}

} // namespace

void* HostMeeting::join(std::uint64_t key, std::size_t bytes) {
    if (rlimit limit{}; kernel(SYS_prlimit64, 0, RLIMIT_FSIZE, 0, &limit) == 0 && bytes > limit.rlim_cur) {
        return nullptr; // sizing the file would raise SIGXFSZ
    }
    sockaddr_un address{AF_UNIX, {}};
    char* const name = address.sun_path + 1;
    std::snprintf(name, sizeof address.sun_path - 1, "stopline-%016" PRIx64, key);
    m_socket = kernel(SYS_socket, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (kernel(SYS_bind, m_socket, &address, sizeof address) == 0) {
        m_file = kernel(SYS_memfd_create, name, MFD_CLOEXEC);
        kernel(SYS_ftruncate, m_file, bytes);
        kernel(SYS_listen, m_socket, SOMAXCONN);
    } else if (const long owner = listenerAt(m_socket, address); owner > 0) {
        m_file = openMemoryFileOf(owner, name);
    }
    if (kernel(SYS_lseek, m_file, 0, SEEK_END) != toWord(bytes)) {
        return nullptr;
    }
    return mapAside(m_file, bytes, PROT_READ | PROT_WRITE);
}

void HostMeeting::leave() {
    kernel(SYS_close, std::exchange(m_socket, -1));
    kernel(SYS_close, std::exchange(m_file, -1));
}

} // namespace stopline::preload
