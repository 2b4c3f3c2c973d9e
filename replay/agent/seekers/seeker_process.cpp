#include "replay/agent/seekers/seeker_process.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_facts.h"
#include "replay/protocol/rewind_protocol.h"
#include "replay/protocol/wire.h"

#include <array>
#include <cerrno>
#include <csignal>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

namespace {

/// Completes "rank N ...".
const char* whySeekerIsGone(int startError) {
    switch (startError) {
    case ENOENT:
        return "cannot be searched, because Stopline is installed without stopline-seeker on its host. "
               "Stoplines, `rollback` and `undo` work without it";
    case EAGAIN:
        return "cannot be searched: no further process may be started (ulimit -u)";
    default:
        return "cannot be searched: stopline-seeker has died, or libdw is missing on the rank's host";
    }
}

} // namespace

SeekerProcess::~SeekerProcess() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
        ::waitpid(m_pid, nullptr, 0);
        reaped(m_pid);
    }
}

void SeekerProcess::start() {
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return;
    }
    std::string program = process::besideOwnProgram("stopline-seeker");
    std::string descriptor = std::to_string(m_controlDescriptor);
    std::string log = "log";
    char* arguments[] = {program.data(), descriptor.data(), m_gdb.data(),
                         diagnostics::logIsOn ? log.data() : nullptr, nullptr};
    posix_spawn_file_actions_t actions;
    ::posix_spawn_file_actions_init(&actions);
    ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDIN_FILENO);
    m_startError = ::posix_spawn(&m_pid, program.c_str(), &actions, nullptr, arguments, environ);
    STOPLINE_LOG("seeker ", m_pid, " started, error ", m_startError);
    if (m_startError == 0) {
        m_published = m_pid;
        m_socket = ends[0];
    } else {
        m_pid = 0;
        ::close(ends[0]);
    }
    ::posix_spawn_file_actions_destroy(&actions);
    ::close(ends[1]);
}

void SeekerProcess::ask(const seek::QueryContext& context, std::string_view query) {
    if (m_pid == 0 && m_unanswered.empty()) {
        start();
    }
    m_unanswered.insert(context.number);
    m_queue += encodeFrame(Channel::Data, {},
                           std::string(entryBytes<seek::QueryContext>({&context, 1})).append(query));
}

std::vector<std::string> SeekerProcess::receive() {
    std::vector<std::string> bodies;
    if (m_pid == 0) {
        for (const std::uint64_t number : std::exchange(m_unanswered, {})) {
            seek::Answer answer;
            answer.error = whySeekerIsGone(m_startError);
            bodies.push_back(encodeData({DataHeader::Kind::Answer, number}, wire::encode(answer)));
        }
        m_queue.clear();
        m_sent = 0;
        return bodies;
    }
    if (!m_queue.empty()) {
        const ssize_t sent =
            ::send(m_socket, m_queue.data() + m_sent, m_queue.size() - m_sent, MSG_NOSIGNAL | MSG_DONTWAIT);
        m_sent += static_cast<std::size_t>(std::max<ssize_t>(sent, 0));
        if (m_sent >= m_queue.size() / 2) { // a query can have many megabytes
            m_queue.erase(0, std::exchange(m_sent, 0));
        }
    }
    std::array<char, 65536> buffer;
    for (ssize_t got = 0; (got = ::recv(m_socket, buffer.data(), buffer.size(), MSG_DONTWAIT)) > 0;) {
        m_reader.append({buffer.data(), static_cast<std::size_t>(got)});
    }
    for (Frame frame; m_reader.next(frame);) {
        if (frame.channel() == Channel::Log) {
            diagnostics::relayLogLine("seeker", frame.body);
            continue;
        }
        std::string_view body = frame.body;
        if (DataHeader header{}; takeDataHeader(body, header) && header.kind == DataHeader::Kind::Answer) {
            m_unanswered.erase(header.value);
        }
        bodies.push_back(std::exchange(frame.body, {}));
    }
    return bodies;
}

void SeekerProcess::reaped(pid_t pid) {
    if (pid == m_pid) {
        STOPLINE_LOG("seeker ", pid, " has ended");
        m_pid = 0;
        ::close(std::exchange(m_socket, -1));
        m_reader = FrameReader();
    }
}

void SeekerProcess::abandon() {
    if (m_pid > 0) {
        ::kill(m_pid, SIGKILL);
        m_published = 0;
        reaped(m_pid);
    }
}

pollfd SeekerProcess::wait() const {
    return {m_socket, static_cast<short>(m_queue.empty() ? POLLIN : POLLIN | POLLOUT), 0};
}

} // namespace stopline::agent
