#include "replay/seeker/mechanisms/search/gdb_helper.h"

#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/gdb/environment/gdb_environment.h"
#include "gdbmi/gdb/environment/replaced_libraries.h"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>

namespace stopline::seek {

namespace {

std::vector<char*> pointersTo(std::vector<std::string>& words) {
    std::vector<char*> pointers(words.size() + 1);
    std::ranges::transform(words, pointers.begin(), [](std::string& word) { return word.data(); });
    return pointers;
}

/// A gdb whose output is read. It is killed at destruction.
class ChildProgram {
  public:
    ChildProgram(pid_t debuggee, std::vector<std::string> words) {
        agent::GdbEnvironment environment = agent::gdbEnvironment(words.front());
        environment.variables.push_back(agent::replacedLibrariesEntry(debuggee));
        words.insert(words.begin() + 1, environment.options.begin(), environment.options.end());
        const std::vector<char*> arguments = pointersTo(words);
        const std::vector<char*> variables = pointersTo(environment.variables);
        int ends[2];
        if (::pipe2(ends, O_CLOEXEC) != 0) {
            throw SearchError("cannot start gdb, because it has too many open files");
        }
        m_pid = ::fork();
        if (m_pid == 0) {
            ::prctl(PR_SET_PDEATHSIG, SIGKILL);
            if (const int nothing = ::open("/dev/null", O_RDONLY); nothing >= 0) {
                ::dup2(nothing, STDIN_FILENO);
            }
            ::dup2(ends[1], STDOUT_FILENO);
            ::dup2(ends[1], STDERR_FILENO);
            ::execvpe(arguments[0], arguments.data(), variables.data());
            ::_exit(127);
        }
        ::close(ends[1]);
        m_output = ends[0];
    }
    ~ChildProgram() {
        ::close(m_output);
        if (m_pid > 0) {
            ::kill(m_pid, SIGKILL);
            while (::waitpid(m_pid, nullptr, 0) < 0 && errno == EINTR) {
            }
        }
    }
    ChildProgram(const ChildProgram&) = delete;
    ChildProgram& operator=(const ChildProgram&) = delete;

    [[nodiscard]] std::string readAll(const std::function<void()>& tick) const {
        std::string output;
        char buffer[4096];
        for (ssize_t got = 0; (got = ::read(m_output, buffer, sizeof buffer)) != 0; tick()) {
            output.append(buffer, static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
        }
        return output;
    }

  private:
    pid_t m_pid = 0;
    int m_output = -1;
};

} // namespace

std::string askGdbHelper(Inquiry& inquiry, Probe& probe, const std::string& name,
                         const std::string& arguments) {
    constexpr std::string_view kReply = "stopline-reply ";
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string command = "stopline-call " + name + " ";
    for (const unsigned char byte : arguments) {
        command += {kDigits[byte / 16], kDigits[byte % 16]};
    }
    probe.replay().probe.afterCalls = UINT64_MAX;
    probe.holdCallsForThreads(false);
    probe.tracee().release();
    const std::string script = process::besideOwnProgram("stopline_init.py");
    const std::string pid = std::to_string(probe.tracee().pid());
    const std::string program = process::programLink(probe.tracee().pid());
    const ChildProgram child(probe.tracee().pid(),
                             {inquiry.gdb, "--nx", "--batch", "-iex", "set auto-load no", "-iex",
                              "set auto-solib-add off", "-iex", "set debug-file-directory /nonexistent",
                              "-iex", "set exec-file-mismatch off", "-ix", script, "-iex",
                              "stopline-indexed " + program + " file " + program, "-p", pid, "-ex", command});
    const std::string output = child.readAll(inquiry.tick);
    const std::size_t reply = output.rfind(kReply);
    if (reply == std::string::npos) {
        throw SearchError("has an expression that gdb could not evaluate in the replay: " +
                          output.substr(output.size() - std::min<std::size_t>(output.size(), 200)));
    }
    const std::size_t begin = reply + kReply.size();
    return output.substr(begin, output.find('\n', begin) - begin);
}

std::uint64_t callGdbHelper(Inquiry& inquiry, Probe& probe, const std::string& name,
                            const std::string& arguments) {
    return std::strtoull(askGdbHelper(inquiry, probe, name, arguments).c_str() + 1, nullptr, 10);
}

} // namespace stopline::seek
