#include "gdbmi/link/direct_link.h"

#include "gdbmi/link/agent_link_impl.h"

#include <csignal>

namespace stopline::agent {

using namespace Qt::StringLiterals;

AgentLink* DirectLink::create(const QString& gdb, const QString& scriptDirectory, const QString& program,
                              qint64 pid) {
    auto* link = new AgentLink;
    auto* direct = new DirectLink(link, pid);
    AgentLink::Impl& impl = *link->m_impl;
    impl.mappingWanted = false;
    impl.hello.program = program;
    impl.standIn = [direct](Channel channel, std::string_view body) {
        if (channel == Channel::Mi) {
            direct->m_gdb.send(QByteArray(body.data(), qsizetype(body.size())));
        } else if (channel == Channel::Command) {
            direct->perform(textField(decodeFields(body), "do"));
        }
    };
    connect(&direct->m_gdb, &mi::MiTransport::received, link->gdb(), &mi::MiTransport::received);
    connect(
        &direct->m_gdb, &mi::MiTransport::closed, link,
        [direct, &impl](const QString& why) {
            direct->withdrawStop();
            impl.end(why);
        },
        Qt::QueuedConnection);
    direct->m_gdb.start(gdb, mi::GdbProcess::arguments()
                                 << u"-ix"_s << scriptDirectory + u"/stopline_init.py"_s);
    impl.status.alive = true;
    impl.status.gdbPid = direct->m_gdb.pid();
    impl.status.pid = pid > 0 ? pid : impl.status.gdbPid; // a core file is held by its gdb
    return link;
}

DirectLink::~DirectLink() {
    m_gdb.finish(); // a killed gdb would leave its breakpoints in the process
    withdrawStop();
}

void DirectLink::perform(const std::string& command) {
    if (command == "stop" && m_pid > 0) {
        m_stopSent = ::kill(pid_t(m_pid), SIGSTOP) == 0;
    } else if (command == "kill") {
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
