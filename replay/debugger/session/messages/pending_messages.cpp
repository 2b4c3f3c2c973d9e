#include "replay/debugger/session/messages/pending_messages.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/jobs/job_system.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/execution_store.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/recording/open_requests.h"
#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/wait_circles.h"
#include "replay/model/timeline/waits/wait_mismatches.h"

#include <QString>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <set>
#include <tuple>

namespace stopline::replay {

namespace {

/// Of each rank, the last event that it has made in this execution.
class MadeEvents {
  public:
    MadeEvents(const RankViews& views, bool jobExists, const Timeline& timeline) : m_timeline(timeline) {
        for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
            m_last.push_back(jobExists ? lastOf(RankId(i), views.brief(RankId(i))) : kAll);
            m_allMade = m_allMade && m_last.back() >= timeline.lastEvent(RankId(i)).value();
        }
    }
    [[nodiscard]] bool allMade() const { return m_allMade; }
    [[nodiscard]] std::vector<EventIndex> last() const { return {m_last.begin(), m_last.end()}; }
    [[nodiscard]] bool begun(const MaybeCall& call) const {
        return call && m_timeline.call(*call).begin.value() <= m_last[std::size_t(call->rank.value())];
    }
    [[nodiscard]] bool ended(const MaybeCall& call) const {
        const std::uint64_t end = call ? m_timeline.call(*call).end.value() : 0;
        return end != 0 && end <= m_last[std::size_t(call->rank.value())];
    }

  private:
    static constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();

    std::uint64_t lastOf(RankId rank, const RankBrief& view) const {
        const std::uint64_t event = view.place.event.value();
        const bool stands = view.phase == RankPhase::Stopped || view.phase == RankPhase::Holding;
        // One that stands before a call has recorded its begin without having made it.
        return stands && !view.place.inside && event > 0 && m_timeline.isBegin(rank, view.place.event)
                   ? event - 1
                   : event;
    }

    const Timeline& m_timeline;
    std::vector<std::uint64_t> m_last;
    bool m_allMade = true;
};

bool isOpen(const Message& message) {
    return message.state != MessageState::Matched && message.state != MessageState::Cancelled &&
           message.state != MessageState::Early;
}

/// Whether a cancel succeeded is known only after a wait, so such a message stays open.
void markCancelled(const Timeline& timeline, const MadeEvents& made, std::vector<OpenMessage>& open) {
    if (!made.allMade() || open.empty()) {
        return;
    }
    constexpr std::uint32_t kMostCalls = 100'000; // the window waits for one pass over them
    const auto isCancel = [](const trace::EventDetails& details) {
        return details.function == trace::FunctionId::Cancel && details.kind == trace::EventKind::End;
    };
    std::set<CallRef> cancelled;
    for (std::int32_t i = 0; i < timeline.rankCount(); ++i) {
        if (timeline.callCount(RankId(i)) > kMostCalls || !timeline.anyDetails(RankId(i), isCancel)) {
            continue;
        }
        for (const OpenRequest& request : openRequests(timeline, RankId(i))) {
            if (request.cancelled) {
                cancelled.insert(request.madeBy);
            }
        }
    }
    const auto isCancelled = [&cancelled](MaybeCall call) { return call && cancelled.contains(*call); };
    for (OpenMessage& one : open) {
        if (isCancelled(one.message.post) || isCancelled(one.message.send)) {
            one.message.state = MessageState::Cancelled;
        }
    }
}

int listingOrderOf(MessageState state) {
    switch (state) {
    case MessageState::Unsent:
        return 0;
    case MessageState::Unreceived:
        return 1;
    default:
        return 2;
    }
}

} // namespace

PendingMessages::PendingMessages(Core& core, RecordSystem& record, StopSystem& stops, JobSystem& jobs)
    : m_ranks(core.ranks), m_recording(record.recording), m_sources(record.sources), m_views(stops.views),
      m_executions(record.executions), m_outcome(jobs.outcome) {}

std::vector<OpenMessage> PendingMessages::openMessages() const {
    const Timeline& timeline = m_recording.timeline();
    const MadeEvents made(m_views, m_ranks.alive(), timeline);
    std::vector<OpenMessage> open;
    const auto look = [&](const Message& message) {
        const bool sent = made.begun(message.send);
        const bool posted = made.begun(message.post);
        if (!sent && !posted) {
            if (isOpen(message)) {
                open.push_back({message, false});
            }
            return;
        }
        // Of what lost recordings lack it is known that it has come.
        if (made.ended(message.done) && (sent || timeline.halfLostBy(message) == std::nullopt)) {
            return;
        }
        OpenMessage one{message, true};
        if (!sent) {
            one.message.send = {};
        }
        if (!posted) {
            one.message.post = {};
        }
        if (!made.ended(message.done)) {
            one.message.done = {};
        }
        if (sent && posted) {
            one.message.state = MessageState::Posted;
        } else if (sent) {
            one.message.state = MessageState::Unreceived;
        } else {
            one.message.state = MessageState::Unsent;
        }
        if (posted && !sent) {
            one.held = m_executions.heldText(message.post->rank, timeline.call(*message.post).begin);
        }
        if (sent != posted) {
            one.gone = m_outcome.goneText(sent ? message.receiver : message.sender);
        }
        open.push_back(one);
    };
    const auto messages = timeline.messages();
    for (const MessageIndex index : timeline.openMessages()) {
        look(messages[index.value()]);
    }
    if (!made.allMade()) {
        for (const MessageIndex index : timeline.messagesAcross(made.last())) {
            look(messages[index.value()]);
        }
    }
    markCancelled(timeline, made, open);
    const auto order = [&timeline](const OpenMessage& one) {
        const int kind = listingOrderOf(one.message.state);
        const MaybeCall call = one.message.send ? one.message.send : one.message.post;
        return std::tuple(!one.made, kind, call ? call->rank.value() : -1,
                          call ? timeline.call(*call).begin.value() : 0);
    };
    std::sort(open.begin(), open.end(),
              [&order](const OpenMessage& a, const OpenMessage& b) { return order(a) < order(b); });
    return open;
}

QString PendingMessages::heldFor(CallRef call) const {
    return m_executions.heldText(call.rank, m_recording.timeline().call(call).begin);
}

QStringList PendingMessages::deadlocks() const {
    const Timeline& timeline = m_recording.timeline();
    QStringList texts;
    if (!MadeEvents(m_views, m_ranks.alive(), timeline).allMade()) {
        return texts; // what is recorded behind the ranks has not happened yet
    }
    const auto where = [this](CallRef call) { return lineText(m_sources.sourceOf(call)).toStdString(); };
    for (const WaitMismatch& mismatch : waitMismatches(timeline)) {
        texts << QString::fromStdString(mismatchText(timeline, mismatch, where));
    }
    for (const WaitCircle& circle : timeline.waitCircles()) {
        texts << QString::fromStdString(circleText(timeline, circle, where));
    }
    return texts;
}

} // namespace stopline::replay
