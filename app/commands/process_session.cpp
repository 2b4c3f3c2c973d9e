#include "app/commands/process_session.h"

#include <QDir>
#include <QFile>

#include <csignal>
#include <set>
#include <unistd.h>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Start times and process ids, so parents come before their children.
using SessionMembers = std::set<std::pair<quint64, pid_t>>;

SessionMembers membersOfSession(pid_t session) {
    constexpr int kStartTimeField = 19; // counted from the state
    const QString stopline = QFile::symLinkTarget(u"/proc/self/exe"_s);
    SessionMembers members;
    for (const QString& name : QDir(u"/proc"_s).entryList({u"[1-9]*"_s}, QDir::Dirs, QDir::NoSort)) {
        // A session outside our namespace has the number 0.
        if (QFile file(u"/proc/%1/stat"_s.arg(name));
            session > 0 && ::getsid(name.toInt()) == session &&
            QFile::symLinkTarget(u"/proc/%1/exe"_s.arg(name)) != stopline && file.open(QIODevice::ReadOnly)) {
            const QByteArray text = file.readAll();
            members.emplace(
                text.mid(text.lastIndexOf(')') + 2).split(' ').value(kStartTimeField).toULongLong(),
                name.toInt());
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
void killProcessSession(pid_t session) {
    const SessionMembers members = stopMembers(session);
    for (auto member = members.rbegin(); member != members.rend(); ++member) {
        ::kill(member->second, SIGKILL);
    }
}

} // namespace stopline::app
