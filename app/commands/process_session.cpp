#include "app/commands/process_session.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_tree.h"
#include "tracelib/format/process_stat.h"

#include <csignal>
#include <set>
#include <unistd.h>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Start times and process ids, so parents come before their children.
using SessionMembers = std::set<std::pair<quint64, pid_t>>;

bool runsStopline(pid_t pid) {
    return process::programOf(pid) == process::ownProgram();
}

SessionMembers membersOfSession(pid_t session) {
    SessionMembers members;
    for (const pid_t pid : process::allProcesses()) {
        // A session outside our namespace has the number 0.
        if (session > 0 && ::getsid(pid) == session && !runsStopline(pid)) {
            members.emplace(trace::statOfProcess(pid).numberOrZero(trace::StatField::StartTime), pid);
        }
    }
    return members;
}

/// Parents first: a shell with job control would go on when its child stops.
SessionMembers stopMembers(pid_t session) {
    SessionMembers stopped;
    for (bool more = true; std::exchange(more, false);) { // they may fork meanwhile
        for (const auto& member : membersOfSession(session)) {
            if (stopped.insert(member).second && ::kill(member.second, SIGSTOP) == 0) {
                more = true;
            }
        }
    }
    return stopped;
}

} // namespace

void suspendProcessSession(pid_t session) {
    stopMembers(session);
}

/// Children first: the kernel would resume an orphaned process group with SIGHUP.
void killProcessSessions(const std::vector<pid_t>& sessions) {
    SessionMembers members;
    for (const pid_t session : sessions) {
        members.merge(stopMembers(session));
    }
    for (auto member = members.rbegin(); member != members.rend(); ++member) {
        ::kill(member->second, SIGKILL);
    }
}

std::vector<pid_t> sessionsBelowStopline() {
    std::vector<pid_t> sessions{::getsid(0)};
    for (pid_t pid = ::getppid(); pid > 0; pid = trace::statOfProcess(pid).parent()) {
        const pid_t session = ::getsid(pid);
        if (runsStopline(pid)) {
            std::erase(sessions, session); // that one has the user's shell
            return sessions;
        }
        if (session != sessions.front()) {
            sessions.insert(sessions.begin(), session);
        }
    }
    return {sessions.back()};
}

} // namespace stopline::app
