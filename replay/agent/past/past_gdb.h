#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "replay/agent/live/agent_spawn.h"

#include <poll.h>
#include <string_view>

namespace stopline::agent {

/// The gdb of a rank's past processes. It stays warm between them, but looks new to the debugger each time.
/// ShownPast owns it. The destructor stops gdb.
class PastGdb {
  public:
    PastGdb(std::string program, const sigset_t& signalMask)
        : m_program(std::move(program)), m_signalMask(signalMask) {}
    ~PastGdb() { stop(); }
    PastGdb(const PastGdb&) = delete;
    PastGdb& operator=(const PastGdb&) = delete;

    /// Starts gdb unless it runs, and has it read the symbols of a process's program. False if it cannot
    /// start.
    bool warmUp(pid_t process);
    /// Stops gdb if the program or a library has been rebuilt or moved since gdb started. gdb would load the
    /// new file at its next attach.
    void stopIfOutdated(pid_t process);
    /// Forgets the old process and its breakpoints. The output that follows starts with a prompt.
    void reset();
    void stop();
    /// Returns true if the ended process was this gdb.
    bool reaped(pid_t pid);

    void send(std::string_view bytes);
    [[nodiscard]] std::string receive();
    [[nodiscard]] pollfd wait() const;
    [[nodiscard]] pid_t pid() const { return m_process.pid; }

  private:
    std::string m_program;
    sigset_t m_signalMask;
    GdbProcess m_process;
    std::string m_debuggee;          ///< the path of the rank's program when gdb was started
    FileDescriptor m_oldBuild;       ///< through which gdb reads a program that has been replaced
    std::string m_replacedLibraries; ///< as gdb has been told at its start
    std::string m_queue;
    std::string m_marker; ///< output is discarded up to this answer
    std::string m_discarded;
    unsigned m_resets = 0;
};

} // namespace stopline::agent
