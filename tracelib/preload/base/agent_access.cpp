#include "tracelib/preload/base/agent_access.h"

#include "tracelib/format/control/descriptor_service.h"
#include "tracelib/format/mapping.h"
#include "tracelib/preload/base/kernel.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <sys/prctl.h>

namespace stopline::preload {

using trace::ProcessDescriptor;

namespace {

constinit ProcessDescriptor agentsMapping{};

template <typename... Arguments>
long uninterrupted(long number, Arguments... arguments) {
    long result = 0;
    while ((result = kernel(number, arguments...)) == -EINTR) {
    }
    return result;
}

/// Anybody can bind an abstract address, so only the agent's own answer counts.
bool isConnectedToAgent(long socket) {
    ucred peer{};
    socklen_t size = sizeof peer;
    return kernel(SYS_getsockopt, socket, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 &&
           peer.pid == agentsMapping.pid;
}

/// Empty if the agent has closed the connection without a reply.
std::optional<long> exchange(long socket, const trace::DescriptorRequest& request) {
    const sockaddr_un address = trace::descriptorServiceOf(agentsMapping.pid);
    if (uninterrupted(SYS_connect, socket, &address, sizeof address) != 0) {
        return -EACCES;
    }
    uninterrupted(SYS_sendto, socket, &request, sizeof request, MSG_NOSIGNAL, 0, 0);
    if (!isConnectedToAgent(socket)) {
        return -EACCES;
    }
    trace::DescriptorReply reply;
    const int flags = (request.flags & O_CLOEXEC) != 0 ? MSG_CMSG_CLOEXEC : 0;
    if (uninterrupted(SYS_recvmsg, socket, &reply.message, flags) <= 0) {
        return std::nullopt;
    }
    int received = -EACCES;
    if (const cmsghdr* rights = CMSG_FIRSTHDR(&reply.message)) {
        std::memcpy(&received, CMSG_DATA(rights), sizeof received);
    }
    return received;
}

long askAgent(ProcessDescriptor file, long flags) {
    constexpr int kMostConnections = 4; // the agent does not reply to a stranger at all
    std::optional<long> result;
    for (int i = 0; i < kMostConnections && !result; ++i) {
        const long socket = kernel(SYS_socket, AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
        result = exchange(socket, {file, static_cast<std::int32_t>(flags)});
        kernel(SYS_close, socket);
    }
    return result.value_or(-EACCES);
}

long openOrAsk(const char* path, std::optional<ProcessDescriptor> file, long flags) {
    const long opened = kernel(SYS_openat, AT_FDCWD, path, flags);
    return opened == -EACCES && file && agentsMapping.pid != 0 ? askAgent(*file, flags) : opened;
}

} // namespace

void noteAgent(const char* mapPath) {
    agentsMapping = trace::parseDescriptorPath(mapPath).value_or(ProcessDescriptor{});
}

void admitDebugger() {
    static constinit long admitted = 0;
    const long self = kernel(SYS_getpid);
    if (agentsMapping.pid == 0 || admitted == self) {
        return;
    }
    admitted = self;
    // The agent has given its own child the permission, together with this signal, which a fork clears too. A
    // wrapper may have widened that permission since.
    int deathSignal = 0;
    kernel(SYS_prctl, PR_GET_PDEATHSIG, &deathSignal);
    if (deathSignal != SIGKILL || kernel(SYS_getppid) != agentsMapping.pid) {
        kernel(SYS_prctl, PR_SET_PTRACER, agentsMapping.pid, 0, 0, 0);
    }
}

long reopenDescriptor(long pid, long descriptor, long flags) {
    char path[64];
    std::snprintf(path, sizeof path, "/proc/%ld/fd/%ld", pid, descriptor);
    return openOrAsk(path, ProcessDescriptor{std::int32_t(pid), std::int32_t(descriptor)}, flags);
}

long openAgentFile(const char* path, long flags) {
    return openOrAsk(path, trace::parseDescriptorPath(path), flags);
}

void knockAtAgent() {
    if (agentsMapping.pid != 0) {
        kernel(SYS_close, askAgent(agentsMapping, O_RDWR | O_CLOEXEC));
    }
}

bool findAgent(char* path, std::size_t bytes) {
    char link[64];
    std::snprintf(link, sizeof link, "/proc/%d/exe", agentsMapping.pid);
    const long file = openOrAsk(link, ProcessDescriptor{agentsMapping.pid, ProcessDescriptor::kExecutable},
                                O_PATH | O_CLOEXEC);
    std::snprintf(link, sizeof link, "/proc/self/fd/%ld", file);
    const long length = kernel(SYS_readlinkat, AT_FDCWD, link, path, bytes);
    kernel(SYS_close, file);
    if (length <= 0 || static_cast<std::size_t>(length) >= bytes) {
        return false;
    }
    path[length] = '\0';
    const char* name = std::strrchr(path, '/');
    return name != nullptr && std::strcmp(name + 1, trace::kAgentName) == 0;
}

} // namespace stopline::preload
