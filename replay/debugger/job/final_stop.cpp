#include "replay/debugger/job/final_stop.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/protocol/wire.h"

#include <QJsonArray>
#include <QPointer>

#include <csignal>
#include <cstring>

namespace stopline::replay {

FinalStop::FinalStop(RankProcess& process) : QObject(&process), m_process(process) {
    connect(process.link(), &agent::AgentLink::dataReceived, this,
            [this](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind == agent::DataHeader::Kind::FinalStop) {
                    m_stop = wire::decode<flight::FinalStop>(bytes.toStdString());
                }
            });
}

bool FinalStop::answerResume(const std::function<void(const mi::StopEvent&)>& report) {
    if (!m_stop) {
        return false;
    }
    if (m_thread == 0) {
        const QJsonArray arguments{
            QString::number(m_stop->pc, 16), qint64(m_stop->thread),
            m_stop->signal != 0 ? signalName(m_stop->signal) : QString(),
            QString::fromLatin1(QByteArray::fromStdString(m_stop->signalInfo).toHex())};
        mi::callHelper(*m_process.gdb(), {}, "takeover.begin_final_state", arguments,
                       [this, self = QPointer(this), report](const Result<QJsonValue>& thread) {
                           if (self) {
                               m_thread = std::max(thread ? thread.value().toInt() : 0, 1);
                               report(stopEvent(m_thread));
                           }
                       });
        return true;
    }
    if (m_stop->whyStill.empty()) {
        m_stop.reset();
        return false;
    }
    emit m_process.warning(tr("Rank %1 cannot run on from its final state, because %2.")
                               .arg(rankText(m_process.rank()), printable(fromNative(m_stop->whyStill))),
                           {});
    report(stopEvent(m_thread));
    return true;
}

mi::StopEvent FinalStop::stopEvent(int thread) const {
    mi::StopEvent event;
    event.threadId = thread;
    if (m_stop && m_stop->beforeEnd) {
        event.cause = mi::StopCause::BreakpointHit;
        event.breakpoints = {AgentTracer::kStopFunction};
        return event;
    }
    const int signal = m_stop && m_stop->signal != 0 ? m_stop->signal : SIGSTOP;
    event.cause = mi::StopCause::SignalReceived;
    event.signalName = signalName(signal);
    event.signalMeaning = QString::fromLocal8Bit(::strsignal(signal));
    return event;
}

} // namespace stopline::replay
