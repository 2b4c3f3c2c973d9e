#include "replay/protocol/host/descriptor_service.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_tree.h"
#include "tracelib/format/control/descriptor_service.h"
#include "tracelib/format/control/second_replay.h"
#include "tracelib/format/control/watch_file.h"

#include <cerrno>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

using trace::ProcessDescriptor;

namespace {

/// The debugger names some of its own descriptors to a rank that runs alone.
bool isNamedByDebugger(ProcessDescriptor file) {
    const char* watch = std::getenv(trace::kWatchVariable);
    const char* second = std::getenv(trace::kSecondReplayVariable);
    std::istringstream numbers(second != nullptr ? second : "");
    std::int32_t pid = 0;
    numbers >> pid;
    for (std::int32_t descriptor = 0; numbers >> descriptor;) {
        if (file == ProcessDescriptor{pid, descriptor}) {
            return true;
        }
    }
    return watch != nullptr && trace::parseDescriptorPath(watch) == file;
}

/// `link` names `file` in this process, so its owner cannot exchange it after the check.
bool belongsToStopline(ProcessDescriptor file, const std::string& link) {
    struct stat status {};
    if (::stat(link.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) {
        return false;
    }
    const std::string name = std::filesystem::path(process::linkTarget(link)).filename();
    if (file.pid == ::getpid() || process::isDescendant(file.pid)) {
        return status.st_nlink == 0 || name.starts_with(".nfs"); // NFS renames an open file that is deleted
    }
    return status.st_nlink == 0 && name.starts_with("memfd:stopline-"); // of another rank on this host
}

int openRequested(const trace::DescriptorRequest& request) {
    const ProcessDescriptor file = request.file;
    if (file == ProcessDescriptor{::getpid(), ProcessDescriptor::kExecutable}) {
        return ::open(process::kOwnProgramLink, O_PATH | O_CLOEXEC);
    }
    const std::string path = process::descriptorLink(file.pid, file.descriptor);
    const int pinned = ::open(path.c_str(), O_PATH | O_CLOEXEC);
    if (pinned < 0) {
        return -1;
    }
    const std::string link = process::descriptorPath(pinned);
    const int flags = request.flags & (O_ACCMODE | O_APPEND | O_NONBLOCK);
    const int opened = isNamedByDebugger(file) || belongsToStopline(file, link)
                           ? ::open(link.c_str(), flags | O_CLOEXEC)
                           : -1;
    ::close(pinned);
    return opened;
}

void sendDescriptor(int connection, int descriptor) {
    trace::DescriptorReply reply;
    cmsghdr* rights = CMSG_FIRSTHDR(&reply.message);
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    rights->cmsg_len = CMSG_LEN(sizeof descriptor);
    std::memcpy(CMSG_DATA(rights), &descriptor, sizeof descriptor);
    ::sendmsg(connection, &reply.message, MSG_NOSIGNAL | MSG_DONTWAIT);
}

} // namespace

DescriptorService::DescriptorService() : m_listener(::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0)) {
    const sockaddr_un address = trace::descriptorServiceOf(::getpid());
    if (m_listener < 0 ||
        ::bind(m_listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
        ::listen(m_listener, SOMAXCONN) != 0) {
        ::close(std::exchange(m_listener, -1)); // a rank that needs the service reports its absence
    }
}

DescriptorService::~DescriptorService() {
    ::shutdown(m_listener, SHUT_RDWR);
    if (m_thread.joinable()) {
        m_thread.join();
    }
    ::close(m_listener);
}

void DescriptorService::start() {
    m_started = true;
    try {
        m_thread = std::thread([this] { serve(); });
    } catch (const std::system_error&) { // the limit of processes
        ::close(std::exchange(m_listener, -1));
    }
}

void DescriptorService::serve() {
    while (true) {
        if (const int connection = ::accept4(m_listener, nullptr, nullptr, SOCK_CLOEXEC); connection >= 0) {
            answer(connection);
            ::close(connection);
        } else if (errno == EINVAL) { // shut down
            return;
        } else {
            ::usleep(1000); // out of descriptors or memory
        }
    }
}

void DescriptorService::answer(int connection) {
    ucred peer{};
    socklen_t size = sizeof peer;
    if (::getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.uid != ::geteuid() ||
        !process::isDescendant(peer.pid)) {
        return;
    }
    // A process that gdb has stopped before its request must not hold up the others. It connects again.
    constexpr timeval kPatience{0, 200'000};
    ::setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &kPatience, sizeof kPatience);
    const std::string pids = process::namespaceOf(peer.pid, "pid");
    trace::DescriptorRequest request;
    if (::recv(connection, &request, sizeof request, MSG_TRUNC) != sizeof request) {
        return;
    }
    if (!pids.empty() && pids != process::ownNamespace("pid")) {
        // Programs without MPI only read the mapping.
        m_foreignPids = m_foreignPids || (request.flags & O_ACCMODE) == O_RDWR;
    } else if (const int descriptor = openRequested(request); descriptor >= 0) {
        sendDescriptor(connection, descriptor);
        ::close(descriptor);
        return;
    }
    ::send(connection, "", 1, MSG_NOSIGNAL | MSG_DONTWAIT);
}

std::optional<FaultText> DescriptorService::takeNotice() {
    return m_foreignPids && !std::exchange(m_told, true) ? std::optional(pidNamespaceFault()) : std::nullopt;
}

FaultText pidNamespaceFault() {
    return {"pid-namespace",
            "The program runs in its own PID namespace, so Stopline can neither record nor stop it.",
            "Let the container share the host's processes. With Apptainer, omit --pid and --containall."};
}

} // namespace stopline::agent
