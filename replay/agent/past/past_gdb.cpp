#include "replay/agent/past/past_gdb.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/gdb/environment/replaced_libraries.h"
#include "replay/agent/live/gdb_watch.h"

#include <array>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace stopline::agent {

void PastGdb::stopIfOutdated(pid_t process) {
    const std::string program = process::programOf(process);
    if (!program.empty() &&
        (program != m_debuggee || replacedLibrariesEntry(process) != m_replacedLibraries)) {
        stop();
    }
}

bool PastGdb::warmUp(pid_t process) {
    if (m_process.pid > 0) {
        return true;
    }
    m_replacedLibraries = replacedLibrariesEntry(process);
    if (startGdb(m_program, m_signalMask, m_process, process)) {
        return false;
    }
    send("handle SIGSYS nostop noprint pass\n"); // raised by the filter of a past process
    m_debuggee = process::programOf(process);
    if (process::withoutDeleted(m_debuggee) != m_debuggee) {
        m_oldBuild = FileDescriptor(::open(process::programLink(process).c_str(), O_RDONLY | O_CLOEXEC));
        send("-gdb-set exec-file-mismatch off\n-file-exec-and-symbols " +
             process::descriptorLink(::getpid(), m_oldBuild.get()) + "\n");
    } else if (!m_debuggee.empty() && m_debuggee.find_first_of("\"'\\\n\r\t $~") == std::string::npos) {
        // Attaching finds the program in any case, so a path that would need quoting is left to that.
        send("stopline-indexed " + m_debuggee + " file " + m_debuggee + "\n");
    }
    return true;
}

void PastGdb::reset() {
    constexpr unsigned kFirstToken = 900'000'000; // above the debugger's own
    const std::string token = std::to_string(kFirstToken + ++m_resets);
    m_marker = "\n" + token + "^done\n";
    send("-interpreter-exec console kill\n-break-delete\n" + token + "-gdb-set confirm off\n");
}

void PastGdb::stop() {
    if (m_process.pid > 0) {
        killWatchedGdb(m_process.pid);
        reaped(m_process.pid);
    }
}

bool PastGdb::reaped(pid_t pid) {
    if (pid != m_process.pid) {
        return false;
    }
    ::close(m_process.mi);
    ::close(m_process.errors);
    m_process = {};
    m_queue.clear();
    return true;
}

void PastGdb::send(std::string_view bytes) {
    if (m_process.mi >= 0 && !m_queue.append(bytes).empty()) {
        const ssize_t sent = ::send(m_process.mi, m_queue.data(), m_queue.size(), MSG_NOSIGNAL);
        m_queue.erase(0, static_cast<std::size_t>(std::max<ssize_t>(sent, 0)));
    }
}

pollfd PastGdb::wait() const {
    return {m_process.mi, static_cast<short>(m_queue.empty() ? POLLIN : POLLIN | POLLOUT), 0};
}

std::string PastGdb::receive() {
    if (m_process.mi < 0) {
        return {};
    }
    send({});
    std::array<char, 65536> buffer;
    while (::read(m_process.errors, buffer.data(), buffer.size()) > 0) {
    }
    const ssize_t got = ::read(m_process.mi, buffer.data(), buffer.size());
    std::string bytes(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    if (m_marker.empty()) {
        return bytes;
    }
    const std::size_t at = m_discarded.append(bytes).find(m_marker);
    if (at == std::string::npos) {
        return {};
    }
    bytes = m_discarded.substr(at + m_marker.size());
    m_marker.clear();
    m_discarded.clear();
    return bytes;
}

} // namespace stopline::agent
