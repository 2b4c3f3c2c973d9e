#include "replay/debugger/job/frames/breakpoint_step.h"

#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

void BreakpointStep::begin(const mi::Frame& frame, Kind kind, const Resume& resume,
                           const std::function<void()>& otherwise) {
    if (m_abandoned || frame.line == 0) {
        otherwise();
        return;
    }
    mi::callHelper(
        *m_process.gdb(), {m_process.thread(), frame.level}, "steps.begin",
        {frame.line, kind == Kind::Out, kind == Kind::Into}, [=, this](const Result<QJsonValue>& reply) {
            if (m_process.ended()) {
                return;
            }
            // A helper that has not answered in time may still set them.
            const bool set = reply && reply.value().isDouble();
            m_thread = set || (!reply && reply.error().code == ErrorCode::TimedOut) ? m_process.thread() : 0;
            const int level = set ? reply.value().toInt() : -1;
            set ? resume(level < 0 ? mi::Resume::Continue : mi::Resume::Finish, level) : otherwise();
        });
}

// Step Into also abandons its breakpoints before a call, which only gdb's own step can enter.
void BreakpointStep::end(const mi::StopEvent& event, const Ended& then) {
    const int thread = std::exchange(m_thread, 0);
    mi::callHelper(*m_process.gdb(), {}, "steps.end", {}, [=, this](const Result<QJsonValue>& reply) {
        if (m_process.ended()) {
            return;
        }
        const QJsonValue facts = reply ? reply.value() : QJsonValue();
        const QJsonArray own = facts[u"breakpoints"].toArray();
        mi::StopEvent stop = event;
        if (stop.breakpoints.removeIf([&own](int number) { return own.contains(number); }) == 0 ||
            !stop.breakpoints.isEmpty()) {
            then(stop, false);
            return;
        }
        const int line = facts[u"line"].toInt();
        stop.cause = mi::StopCause::LocationReached;
        stop.threadId = thread;
        m_abandoned = line == 0;
        m_statements.expect(stop.frame.address, line);
        then(stop, m_abandoned);
    });
}

} // namespace stopline::replay
