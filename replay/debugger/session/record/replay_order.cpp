#include "replay/debugger/session/record/replay_order.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"

#include <QByteArray>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace stopline::replay {

namespace {

/// The events that partial logs should include: each rank's place, and some more for the user's next steps.
std::vector<std::uint64_t> withMargin(std::vector<std::uint64_t> places) {
    constexpr std::uint64_t kMarginOfAll = 1U << 18U;
    constexpr std::uint64_t kLeastMargin = 4096;
    for (std::uint64_t& place : places) {
        place = std::max(place, place + std::max(kLeastMargin, kMarginOfAll / places.size()));
    }
    return places;
}

QByteArray toByteArray(const std::vector<std::byte>& log) {
    return {reinterpret_cast<const char*>(log.data()), qsizetype(log.size())};
}

} // namespace

ReplayOrder::ReplayOrder(Core& core, CurrentRecording& recording)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_recording(recording),
      m_job(core.job) {}

void ReplayOrder::setReplayBy(ReplayBy how) {
    m_replayBy = how;
}

void ReplayOrder::prepare(const std::vector<Target>& goal, std::function<void()> then) {
    std::vector<std::uint64_t> places;
    places.reserve(goal.size());
    for (const Target& target : goal) {
        places.push_back(target.place.event.value());
    }
    const auto ready = [this, places, then = std::move(then)](const std::shared_ptr<const ReplayLogs>& logs) {
        m_job->logs = logs;
        if (logs->partial() && !m_ranks.alone()) {
            m_job->completer = std::make_unique<OrderLogCompleter>(
                m_recording, m_events, [this](const auto& whole) { completeLogs(whole); });
        }
        if (const OrderMarks* marks = logs->marks.get()) {
            m_job->controls = marks->controls;
            if (!places.empty() && !m_job->controls.empty()) {
                std::vector<std::uint64_t> last(std::max(places.size(), logs->ranks.size()),
                                                ~std::uint64_t{0});
                std::copy(places.begin(), places.end(), last.begin());
                leaveOutBeyond(m_job->controls, last);
            }
        }
        then();
    };
    if (const std::shared_ptr<const ReplayLogs> known = m_recording.get().replayLogs(m_replayBy)) {
        ready(known);
        return;
    }
    m_builder = std::make_unique<OrderLogBuilder>(
        m_recording.edit(), m_replayBy, withMargin(places),
        [this, ready](const std::shared_ptr<const ReplayLogs>& logs) {
            const bool told = !progress().isEmpty();
            m_builder.release()->deleteLater(); // it is calling this function
            if (!logs->partial()) {
                m_recording.edit().keepReplayLogs(logs);
            }
            emit recordingReleased();
            ready(logs);
            if (told) {
                emit m_events.operationChanged();
            }
            emit m_events.verbsChanged();
        });
    connect(m_builder.get(), &OrderLogBuilder::progressed, &m_events, &SessionEvents::operationChanged);
    emit m_events.verbsChanged();
}

void ReplayOrder::completeLogs(const std::shared_ptr<const ReplayLogs>& whole) {
    const std::shared_ptr<const ReplayLogs> given = std::exchange(m_job->logs, whole);
    m_recording.edit().keepReplayLogs(whole);
    for (const RankProcess* rank : m_ranks.liveProcesses()) {
        const auto index = std::size_t(rank->rank().value());
        if (index < std::min(given->ranks.size(), whole->ranks.size()) && given->ranks[index].partial) {
            rank->link()->giveWholeOrder(toByteArray(whole->ranks[index].bytes));
        }
    }
}

QString ReplayOrder::progress() const {
    return m_builder != nullptr ? m_builder->progress() : QString();
}

void ReplayOrder::cancel() {
    m_builder.reset();
    emit recordingReleased();
}

bool ReplayOrder::configure(RankId rank, agent::RankConfig& config) const {
    const auto index = std::size_t(rank.value());
    if (m_job->logs == nullptr || index >= m_job->logs->ranks.size()) {
        return false;
    }
    config.order = toByteArray(withControls(m_job->logs->ranks[index].bytes, m_job->controls, rank));
    return true;
}

const OrderMarks* ReplayOrder::marks() const {
    return m_job->logs != nullptr ? m_job->logs->marks.get() : nullptr;
}

void ReplayOrder::sayMarks() {
    if (const OrderMarks* marks = this->marks()) {
        m_notices.say(
            Severity::Info,
            QStringLiteral("Replayed by tag: of %1 messages %2 are marked, as others could have come before "
                           "them; of %3 receives and probes of any source %4 are left to MPI.")
                    .arg(marks->messages)
                    .arg(marks->marked)
                    .arg(marks->windows)
                    .arg(marks->open) +
                (m_job->controls.empty() ? QString()
                                         : QStringLiteral(" Control messages that bound buffering: %1.")
                                               .arg(m_job->controls.size())));
    }
}

void ReplayOrder::sayThreads() {
    QVector<RankId> threaded;
    for (int i = 0; i < m_recording.timeline().rankCount(); ++i) {
        if (m_recording.timeline().hasThreads(RankId(i))) {
            threaded << RankId(i);
        }
    }
    const QString text = QStringLiteral("Several threads call MPI on %1. Their order is not replayed, so the "
                                        "replay may depart from the recording.")
                             .arg(rankListText(threaded));
    if (!threaded.isEmpty() && m_unforcedSaid.insert(text).second) {
        m_notices.say(Severity::Warning, text);
    }
}

void ReplayOrder::sayUnforced() {
    sayThreads();
    for (int i = 0; i < int(m_job->logs->ranks.size()); ++i) {
        const QString from = unforcedFrom(RankId(i));
        if (from.isEmpty()) {
            continue;
        }
        const QString text = QStringLiteral("Another execution may differ from ") + from;
        if (m_unforcedSaid.insert(text).second) {
            m_notices.say(Severity::Info, text,
                          QStringLiteral("A difference is found and said when it happens."));
        }
        return;
    }
}

QString ReplayOrder::unforcedBefore(const Departure& found) const {
    const auto index = std::size_t(found.rank.value());
    if (m_job->logs == nullptr) {
        return {};
    }
    if (index < m_job->logs->ranks.size() && m_job->logs->ranks[index].unforced) {
        // The second thread may come earlier than it did in the recording.
        return m_recording.timeline().hasThreads(found.rank) ||
                       found.event >= m_job->logs->ranks[index].unforced->event
                   ? unforcedFrom(found.rank)
                   : QString();
    }
    for (int i = 0; i < int(m_job->logs->ranks.size()); ++i) { // what others did may have come to it
        if (const QString from = unforcedFrom(RankId(i)); !from.isEmpty()) {
            return from;
        }
    }
    return {};
}

QString ReplayOrder::unforcedFrom(RankId rank) const {
    const auto index = std::size_t(rank.value());
    if (m_job->logs == nullptr || index >= m_job->logs->ranks.size() || !m_job->logs->ranks[index].unforced) {
        return {};
    }
    const Unforced& unforced = *m_job->logs->ranks[index].unforced;
    const Timeline& timeline = m_recording.timeline();
    const auto call = timeline.callAt(rank, unforced.event);
    return QStringLiteral("%1 of rank %2 (event %3) on: %4.")
        .arg(call ? functionText(timeline.details(rank, timeline.call(*call).beginDetails).function)
                  : QString())
        .arg(rankText(rank))
        .arg(unforced.event.value())
        .arg(QString::fromUtf8(unforcedReason(unforced.why)));
}

} // namespace stopline::replay
