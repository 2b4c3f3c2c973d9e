#include "replay/agent/connection/step_server.h"

#include "replay/agent/live/agent_spawn.h"
#include "replay/agent/live/gdb_watch.h"
#include "replay/protocol/host/foreign_ranks.h"
#include "replay/protocol/wire.h"

#include <array>
#include <cstdio>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

void printStepMessage(const StepMessage& message) {
    std::fputs(encodeStepMessage(message).c_str(), stdout);
    std::fflush(stdout);
}

/// The gdb of one rank. It is never killed, because it would leave its breakpoints in the rank.
class StepGdb {
  public:
    StepGdb(int rank, pid_t process, GdbProcess gdb) : m_rank(rank), m_process(process), m_gdb(gdb) {}

    void obey(const StepMessage& message) {
        if (message.kind == StepMessage::Kind::Mi) {
            m_queue += message.bytes;
        } else if (message.kind == StepMessage::Kind::Stop) {
            m_stopSent = ::kill(m_process, SIGSTOP) == 0;
        } else if (message.kind == StepMessage::Kind::Detach) {
            ::shutdown(m_gdb.mi, SHUT_WR);
        }
    }

    [[nodiscard]] pollfd wait() const {
        return {m_gdb.mi, short(m_queue.empty() ? POLLIN : POLLIN | POLLOUT), 0};
    }

    /// False when gdb has ended.
    bool relay() {
        if (!m_queue.empty()) {
            const ssize_t sent = ::send(m_gdb.mi, m_queue.data(), m_queue.size(), MSG_NOSIGNAL);
            if (sent >= 0) {
                m_queue.erase(0, std::size_t(sent));
            } else if (errno != EAGAIN) {
                m_queue.clear();
            }
        }
        std::array<char, 65536> buffer;
        while (::read(m_gdb.errors, buffer.data(), buffer.size()) > 0) {
        }
        const ssize_t got = ::read(m_gdb.mi, buffer.data(), buffer.size());
        if (got > 0) {
            printStepMessage({m_rank, StepMessage::Kind::Mi, {buffer.data(), std::size_t(got)}});
        } else if (got == 0 || errno != EAGAIN) {
            finish();
            return false;
        }
        return true;
    }

  private:
    void finish() const {
        int status = 0;
        ::waitpid(m_gdb.pid, &status, 0);
        ::close(m_gdb.mi);
        ::close(m_gdb.errors);
        if (m_stopSent) { // one that gdb has not consumed would stop the rank now
            ::kill(m_process, SIGCONT);
        }
        printStepMessage({m_rank, StepMessage::Kind::Ended, "gdb has ended with " + statusText(status)});
    }

    int m_rank;
    pid_t m_process;
    GdbProcess m_gdb;
    std::string m_queue;
    bool m_stopSent = false;
};

class StepServer {
  public:
    StepServer(const std::string& step, const std::string& host, std::string gdb)
        : m_ranks(ranksOfStep(step, host)), m_host(host), m_program(std::move(gdb)) {
        sigset_t all; // the gdbs die with this process
        ::sigfillset(&all);
        ::sigprocmask(SIG_BLOCK, &all, &m_signalMask);
    }

    void run() {
        while (m_input >= 0 || !m_gdbs.empty()) {
            std::vector<pollfd> waits{{m_input, POLLIN, 0}};
            for (const auto& [rank, gdb] : m_gdbs) {
                waits.push_back(gdb.wait());
            }
            ::poll(waits.data(), waits.size(), -1);
            auto wait = waits.begin();
            for (auto gdb = m_gdbs.begin(); gdb != m_gdbs.end();) {
                gdb = (++wait)->revents == 0 || gdb->second.relay() ? std::next(gdb) : m_gdbs.erase(gdb);
            }
            if (waits.front().revents != 0) {
                readInput();
            }
        }
    }

  private:
    /// Every node gets the messages for all ranks.
    void readInput() {
        std::array<char, 65536> buffer;
        const ssize_t got = ::read(m_input, buffer.data(), buffer.size());
        if (got <= 0) {
            m_input = -1;
            for (auto& [rank, gdb] : m_gdbs) {
                gdb.obey({rank, StepMessage::Kind::Detach});
            }
            return;
        }
        for (const StepMessage& message : m_reader.take({buffer.data(), std::size_t(got)})) {
            if (const auto gdb = m_gdbs.find(message.rank); gdb != m_gdbs.end()) {
                gdb->second.obey(message);
            } else if (message.kind == StepMessage::Kind::Start && message.bytes == m_host) {
                start(message.rank);
            }
        }
    }

    void start(int rank) {
        GdbProcess gdb;
        if (!m_ranks.contains(rank)) {
            printStepMessage({rank, StepMessage::Kind::Ended, "it has ended before gdb could attach"});
        } else if (const auto problem = startGdb(m_program, m_signalMask, gdb)) {
            printStepMessage({rank, StepMessage::Kind::Ended, problem->text});
        } else {
            m_gdbs.try_emplace(rank, rank, m_ranks[rank].pid, gdb);
        }
    }

    std::map<int, StepRank> m_ranks;
    std::string m_host;
    std::string m_program;
    sigset_t m_signalMask{};
    int m_input = STDIN_FILENO;
    StepReader m_reader;
    std::map<int, StepGdb> m_gdbs;
};

} // namespace

void listStepRanks(const std::string& step, const std::string& host) {
    for (const auto& [rank, found] : ranksOfStep(step, host)) {
        printStepMessage({rank, StepMessage::Kind::Found, wire::encode(found)});
    }
}

void serveStepRanks(const std::string& step, const std::string& host, const std::string& gdb) {
    StepServer(step, host, gdb).run();
}

} // namespace stopline::agent
