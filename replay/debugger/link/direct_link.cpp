#include "replay/debugger/link/direct_link.h"

#include "replay/debugger/link/agent_link_impl.h"

#include <csignal>

namespace stopline::agent {

using namespace Qt::StringLiterals;

AgentLink* DirectLink::create(const QString& gdb, const QString& scriptDirectory, const QString& program,
                              qint64 pid) {
    auto* direct = new DirectLink(pid);
    connect(&direct->m_gdb, &mi::MiTransport::closed, direct, &DirectLink::withdrawStop);
    Hello hello;
    hello.program = program;
    AgentLink* link = around(direct->m_gdb, hello, pid, std::bind_front(&DirectLink::perform, direct));
    direct->setParent(link);
    direct->m_gdb.start(gdb, mi::GdbProcess::arguments()
                                 << u"-ix"_s << scriptDirectory + u"/stopline_init.py"_s);
    RankStatus& status = link->m_impl->status;
    status.gdbPid = direct->m_gdb.pid();
    status.pid = pid > 0 ? pid : status.gdbPid; // a core file is held by its gdb
    return link;
}

AgentLink* DirectLink::around(mi::MiTransport& gdb, const Hello& hello, qint64 pid,
                              const std::function<void(const Command&)>& perform) {
    auto* link = new AgentLink;
    AgentLink::Impl& impl = *link->m_impl;
    impl.mappingWanted = false;
    impl.hello = hello;
    impl.status.alive = true;
    impl.status.pid = pid;
    impl.standIn = [&gdb, perform](Channel channel, std::string_view body) {
        if (channel == Channel::Mi) {
            gdb.send(QByteArray(body.data(), qsizetype(body.size())));
        } else if (channel == Channel::Command) {
            perform(Command::decode(body));
        }
    };
    connect(&gdb, &mi::MiTransport::received, link->gdb(), &mi::MiTransport::received);
    connect(
        &gdb, &mi::MiTransport::closed, link, [&impl](const QString& why) { impl.end(why); },
        Qt::QueuedConnection);
    return link;
}

DirectLink::~DirectLink() {
    m_gdb.finish(); // a killed gdb would leave its breakpoints in the process
    withdrawStop();
}

void DirectLink::perform(const Command& command) {
    if (command.is<commands::Stop>() && m_pid > 0) {
        m_stopSent = ::kill(pid_t(m_pid), SIGSTOP) == 0;
    } else if (command.is<commands::Kill>()) {
        m_gdb.closeInput();
    }
}

/// A SIGSTOP that gdb has not consumed would stop the process after the detach.
void DirectLink::withdrawStop() {
    if (std::exchange(m_stopSent, false)) {
        ::kill(pid_t(m_pid), SIGCONT);
    }
}

} // namespace stopline::agent
