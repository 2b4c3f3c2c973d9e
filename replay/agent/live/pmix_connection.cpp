#include "replay/agent/live/pmix_connection.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/process_end.h"

#include <cstdlib>
#include <filesystem>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// From an address such as "pmix-server.71;tcp4://127.0.0.1:40001". 0 if there is none.
unsigned long slurmPmixPort() {
    const char* job = std::getenv("PMIX_NAMESPACE");
    const char* server = std::getenv("PMIX_SERVER_URI2"); // later versions set this name too
    if (job == nullptr || server == nullptr || !std::string_view(job).starts_with("slurm.")) {
        return 0;
    }
    return std::strtoul(server + (std::string_view(server).rfind(':') + 1), nullptr, 10);
}

unsigned long peerPortOf(int socket) {
    static_assert(offsetof(sockaddr_in, sin_port) == offsetof(sockaddr_in6, sin6_port));
    sockaddr_in6 peer{};
    socklen_t size = sizeof peer;
    const bool connected = ::getpeername(socket, reinterpret_cast<sockaddr*>(&peer), &size) == 0;
    return connected && (peer.sin6_family == AF_INET || peer.sin6_family == AF_INET6) ? ntohs(peer.sin6_port)
                                                                                      : 0;
}

} // namespace

FileDescriptor copyPmixConnection(pid_t rank) {
    constexpr long kPidfdGetfd = 438; // older headers lack it
    const unsigned long port = slurmPmixPort();
    if (port == 0) {
        return {};
    }
    const FileDescriptor process(process::openPidfd(rank));
    for (const int descriptor : process::descriptorsOf(rank)) {
        if (std::error_code ignored;
            std::filesystem::is_socket(process::descriptorLink(rank, descriptor), ignored)) {
            FileDescriptor copy(int(::syscall(kPidfdGetfd, process.get(), descriptor, 0)));
            if (peerPortOf(copy.get()) == port) {
                return copy;
            }
        }
    }
    return {};
}

} // namespace stopline::agent
