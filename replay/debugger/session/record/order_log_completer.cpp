#include "replay/debugger/session/record/order_log_completer.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/model/summaries/deadline.h"

#include <utility>

namespace stopline::replay {

namespace {

constexpr int kHeadStartMs = 1000; ///< of the move that started the job

} // namespace

OrderLogCompleter::OrderLogCompleter(const CurrentRecording& recording, SessionEvents& events, Done done)
    : m_recording(recording), m_done(std::move(done)) {
    connect(&events, &SessionEvents::timelineReplaced, this, [this] { m_maker.reset(); });
    connect(&m_turn, &QTimer::timeout, this, &OrderLogCompleter::work);
    m_turn.setSingleShot(true);
    m_turn.start(kHeadStartMs);
}

void OrderLogCompleter::work() {
    if (m_maker == nullptr) {
        m_maker = m_recording.get().replayLogsMaker();
    }
    for (const Deadline deadline = Deadline::slice(); !deadline.passed();) {
        if (const std::shared_ptr<const ReplayLogs> logs = m_maker->step()) {
            m_maker.reset();
            m_done(logs);
            return;
        }
    }
    m_turn.start(0);
}

} // namespace stopline::replay
