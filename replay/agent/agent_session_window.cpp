// What the window asks for.
#include "replay/agent/agent_session.h"

#include "replay/protocol/wire.h"

#include "replay/agent/connection/agent_diagnostics.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// So long the window may take to fetch what is left of a recording whose launcher has gone or ends the job.
constexpr int kServeMs = 2000;
constexpr int kServeStepMs = 20;

} // namespace

void Session::readWindow() {
    if (!m_window.receive() && !m_record) {
        m_leaving = Leaving::WindowGone;
        return;
    }
    if (m_rewind && !m_record) {
        m_rewind->output().complete(m_outputs, m_rankEnded ? 0 : rankPid());
    }
    Frame frame;
    while (m_window.next(frame)) {
        logFrame("gets", frame.channel(), frame.body);
        // The logs of a process that may not be the rank stay here, unless the user is looking at it.
        const bool withheld = frame.channel() == Channel::Pull && provisional() && !m_hold.stoppedByGdb();
        if (m_rewind && !withheld) {
            m_rewind->handle(frame, m_rankEnded ? 0 : rankPid());
        }
        switch (frame.channel()) {
        case Channel::Mi:
            toGdb(frame.body);
            break;
        case Channel::Command:
            obey(Command::decode(frame.body));
            break;
        case Channel::Data:
            obeyWithoutGdb(frame.body);
            break;
        case Channel::Rewind:
            obeySaver(Command::decode(frame.body));
            break;
        case Channel::Order:
            m_mapping.appendOrder(frame.body);
            break;
        case Channel::Pull: {
            const auto pull = wire::decode<messages::Pull>(frame.body).value_or(messages::Pull());
            if (m_mapping.guard().header().dictionaryLength.load(std::memory_order_relaxed) != m_modulesLength) {
                sendModules(); // calls from code that may have been loaded since
            }
            const bool ofThisProcess = pull.formerProcesses == m_formerCount;
            for (std::uint64_t have = ofThisProcess ? pull.values : 0; !withheld;) {
                const std::string part = m_mapping.noted(have);
                if (part.empty()) {
                    break;
                }
                m_window.send(Channel::Values, part);
                have += part.size();
            }
            while (const auto notice = m_mapping.takeNotice()) {
                fault(*notice);
            }
            const std::string body = m_excerpts.answer(pull);
            if (m_surveyor) {
                sendSurvey(body);
            }
            m_window.send(Channel::Trace, body);
            break;
        }
        default:
            break;
        }
    }
}

void Session::obeyWithoutGdb(std::string_view data) {
    DataHeader header{};
    if (takeDataHeader(data, header) && header.kind == DataHeader::Kind::Peek) {
        m_peeks.ask(header.value, data);
    }
    if (header.kind != DataHeader::Kind::Tracer || !m_gdbDeferred || m_rankEnded) {
        return;
    }
    const trace::MappingHeader& mapped = m_mapping.guard().header();
    const auto command = static_cast<TracerCommand>(header.value);
    if (command == TracerCommand::Continue) {
        m_hold.resumed(monotonicNs(), {});
        m_tracer.resume();
    } else if (command == TracerCommand::RunTo) {
        m_hold.resumed(monotonicNs(), {});
        m_tracer.runTo(wire::decode<std::uint64_t>(data).value_or(0));
    } else if (command == TracerCommand::Seize && mapped.pid.load() == rankPid()) {
        m_tracer.seize(rankPid(), mapped.stopFunction.load());
    } else {
        m_tracer.release();
    }
}

/// Where the rank's code is, as far as that is known, and where its mapping is, for the case that the agent is killed.
void Session::tellModules(const std::string& modules) {
    struct stat info {};
    const std::string map = m_mapping.environmentPath();
    if (::stat(map.c_str(), &info) != 0) {
        info = {};
    }
    const messages::Modules message{.modules = modules, .mapPath = map, .device = info.st_dev, .inode = info.st_ino};
    m_window.send(Channel::Modules, wire::encode(message));
}

/// The rank has been ended with its launcher; what it has recorded is still wanted.
void Session::serveUntilFinished() {
    const std::int64_t deadline = monotonicNs() + std::int64_t{kServeMs} * 1'000'000;
    m_endTold = m_endTold || m_rankEnded;
    while (m_window.open() && !m_finish && monotonicNs() < deadline) {
        sendState();
        pollfd wait{m_window.fd(), static_cast<short>(POLLIN | (m_window.queued() > 0 ? POLLOUT : 0)), 0};
        if (::poll(&wait, 1, kServeStepMs) <= 0) {
            continue;
        }
        if ((wait.revents & POLLOUT) != 0) {
            m_window.flush();
        }
        if ((wait.revents & (POLLIN | POLLHUP | POLLERR)) != 0) {
            const Leaving why = m_leaving;
            readWindow();
            if (m_leaving == Leaving::WindowGone) {
                m_leaving = why;
                return;
            }
        }
    }
}

} // namespace stopline::agent
