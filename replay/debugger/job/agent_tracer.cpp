#include "replay/debugger/job/agent_tracer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/protocol/tracer_protocol.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

namespace {

void commandTracer(agent::AgentLink& link, agent::TracerCommand command, std::string_view body = {}) {
    link.sendData({agent::DataHeader::Kind::Tracer, quint64(command)}, body);
}

/// The record that gdb would have sent.
mi::StopEvent stopEventOf(const agent::TracerReport& report) {
    mi::StopEvent event;
    event.threadId = report.thread;
    event.frame.address = report.pc;
    if (report.kind == agent::TracerReport::Kind::StopFunction) {
        event.cause = mi::StopCause::BreakpointHit;
        event.breakpoints = {AgentTracer::kStopFunction};
    } else if (report.kind == agent::TracerReport::Kind::Exec) {
        event.cause = mi::StopCause::Exec;
        event.newProgram = fromNative(report.program);
    } else {
        event.cause = mi::StopCause::SignalReceived;
        event.signalName = QStringLiteral("SIGSTOP");
        event.signalMeaning = QStringLiteral("Stopped (signal)");
    }
    return event;
}

struct DecodedReport {
    QByteArray bytes;
    std::optional<agent::TracerReport> report;
    QVector<mi::Library> libraries;
};

/// Ranks at one place send equal reports, and the ranks of a job mostly share their list of libraries.
std::shared_ptr<const DecodedReport> decodeReport(const QByteArray& bytes) {
    static auto last = std::make_shared<const DecodedReport>();
    if (last->bytes == bytes) {
        return last;
    }
    DecodedReport next{bytes, wire::decode<agent::TracerReport>(bytes.toStdString()), {}};
    if (next.report && last->report && next.report->libraries == last->report->libraries) {
        next.libraries = last->libraries;
    } else if (next.report) {
        for (const std::string& path : next.report->libraries) {
            next.libraries.append({fromNative(path)});
        }
    }
    return last = std::make_shared<const DecodedReport>(std::move(next));
}

} // namespace

bool defersGdbs(int ranks) {
    constexpr int kMostRanksWithEarlyGdb = 32;
    bool chosen = false;
    const int most = qEnvironmentVariableIntValue("STOPLINE_GDB_RANKS", &chosen);
    return ranks > (chosen ? most : kMostRanksWithEarlyGdb);
}

AgentTracer::AgentTracer(agent::AgentLink& link, QObject* parent) : QObject(parent), m_link(link) {
    connect(&link, &agent::AgentLink::dataReceived, this, &AgentTracer::onData);
}

void AgentTracer::seize() {
    STOPLINE_ASSERT(m_state == State::Unused, "a rank is seized once");
    m_state = State::Seizing;
    commandTracer(m_link, agent::TracerCommand::Seize);
}

void AgentTracer::resume() {
    STOPLINE_ASSERT(m_state == State::Tracing, "only gdb resumes a rank that has been released");
    if (!std::exchange(m_runs, true)) {
        commandTracer(m_link, agent::TracerCommand::Continue);
    }
}

void AgentTracer::runTo(quint64 address) {
    STOPLINE_ASSERT(m_state == State::Tracing && !m_runs, "the rank stands where the agent has stopped it");
    m_runs = true;
    commandTracer(m_link, agent::TracerCommand::RunTo, wire::encode(std::uint64_t{address}));
}

bool AgentTracer::notePause() {
    m_pauseOwed = true;
    return m_runs && m_state == State::Tracing;
}

void AgentTracer::startGdb() {
    if (m_state == State::Unused || m_state == State::Tracing) {
        m_state = m_state == State::Unused ? State::Over : State::Releasing;
        commandTracer(m_link, agent::TracerCommand::StartGdb);
    }
}

void AgentTracer::onData(agent::DataHeader header, const QByteArray& bytes) {
    using Kind = agent::TracerReport::Kind;
    if (header.kind != agent::DataHeader::Kind::Tracer || m_state == State::Over) {
        return;
    }
    const auto decoded = decodeReport(bytes);
    const std::optional<agent::TracerReport>& report = decoded->report;
    if (!report) {
        return;
    }
    if (!report->libraries.empty()) {
        m_libraries = decoded->libraries;
        emit librariesChanged();
    }
    switch (report->kind) {
    case Kind::Seized:
        m_state = State::Tracing;
        emit seized();
        break;
    case Kind::Paused:
    case Kind::StopFunction:
    case Kind::Exec:
        m_runs = false;
        m_pauseOwed = m_pauseOwed && report->kind != Kind::Paused;
        m_stackPointer = report->sp;
        m_mayBeInWrapper = report->mayBeInWrapper;
        emit stopped(stopEventOf(*report));
        break;
    case Kind::Signal:
        if (m_state == State::Seizing) { // it has come at the gate, and waits there for gdb
            m_state = State::Tracing;
            emit seized();
        }
        emit gdbNeeded();
        break;
    case Kind::Released:
        m_state == State::Releasing ? emit released() : finish();
        break;
    case Kind::Exiting:
        break;
    }
}

} // namespace stopline::replay
