#include "replay/debugger/session/record/execution_store.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/departure_monitor.h"
#include "replay/debugger/session/record/execution_comparison.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// More of them are dropped, the oldest first: each holds all its events.
constexpr std::size_t kMostKept = 7;

quint64 eventsOf(const Timeline& timeline) {
    quint64 events = 0;
    for (int i = 0; i < timeline.rankCount(); ++i) {
        const RankId rank(i);
        const quint64 last = timeline.lastEvent(rank).value();
        events += last == 0 ? 0 : last - timeline.firstEvent(rank).value() + 1;
    }
    return events;
}

} // namespace

ExecutionStore::ExecutionStore(Core& core, CurrentRecording& recording, const SourceLocator& sources,
                               const ProgramIo& io, const DepartureMonitor& departures)
    : m_events(core.events), m_recording(recording), m_sources(sources), m_io(io), m_departures(departures),
      m_execution(recording.execution().head) {}

void ExecutionStore::branch(const QString& text, const std::optional<ChosenMessage>& chosen) {
    m_execution = {newNumber(), m_execution.number, text, chosen, {}, {}};
}

QString ExecutionStore::heldText(RankId rank, EventIndex event) const {
    const std::optional<ChosenMessage>& chosen = m_execution.chosen;
    if (!chosen || chosen->receiver != rank || chosen->event != event) {
        return {};
    }
    return QStringLiteral("held for the message from rank %1, event %2")
        .arg(rankText(chosen->sender))
        .arg(chosen->send.value());
}

KeptExecution ExecutionStore::snapshot() const {
    KeptExecution kept{m_recording.execution(), {}, {}, {}};
    kept.io = m_io.save(m_departures.departure().has_value());
    return kept;
}

void ExecutionStore::keep(KeptExecution execution) {
    m_keptExecutions.push_back(std::move(execution));
    dropTooMany();
}

const KeptExecution* ExecutionStore::find(int number) const {
    for (const KeptExecution& kept : m_keptExecutions) {
        if (kept.head.number == number) {
            return &kept;
        }
    }
    return nullptr;
}

const KeptExecution* ExecutionStore::madeBy(const ChosenMessage& chosen) const {
    for (const KeptExecution& kept : m_keptExecutions) {
        if (kept.head.from == m_execution.number && kept.head.chosen == chosen) {
            return &kept;
        }
    }
    return nullptr;
}

KeptExecution ExecutionStore::take(int number) {
    const auto at = std::find_if(m_keptExecutions.begin(), m_keptExecutions.end(),
                                 [number](const KeptExecution& one) { return one.head.number == number; });
    KeptExecution taken = std::move(*at);
    m_keptExecutions.erase(at);
    return taken;
}

void ExecutionStore::clear() {
    m_keptExecutions.clear();
    m_executionsSoFar = 1;
    m_execution = {};
    emit m_events.executionsChanged();
}

QVector<ExecutionSummary> ExecutionStore::list(const QString& shownOutcome) const {
    QVector<ExecutionSummary> all;
    for (const KeptExecution& kept : m_keptExecutions) {
        all << ExecutionSummary{
            kept.head.number, kept.head.from, kept.head.text, eventsOf(kept.recording->timeline()), false,
            kept.head.outcome};
    }
    const ExecutionHead& head = m_execution;
    all << ExecutionSummary{head.number, head.from,   head.text, eventsOf(m_recording.timeline()),
                            true,        shownOutcome};
    std::sort(all.begin(), all.end(),
              [](const ExecutionSummary& a, const ExecutionSummary& b) { return a.number < b.number; });
    return all;
}

QVector<ExecutionDifference> ExecutionStore::differences(int number) const {
    QVector<ExecutionDifference> found;
    for (const KeptExecution& kept : m_keptExecutions) {
        if (kept.head.number != number) {
            continue;
        }
        const Timeline& other = kept.recording->timeline();
        for (int i = 0; i < std::max(other.rankCount(), m_recording.timeline().rankCount()); ++i) {
            if (i < other.rankCount() && i < m_recording.timeline().rankCount()) {
                const auto compare = [this, i](CodeAddress a, CodeAddress b) {
                    const SourceLocation one = m_sources.siteOf(RankId(i), a);
                    const SourceLocation two = m_sources.siteOf(RankId(i), b);
                    return sameSite(one, two);
                };
                const auto siteText = [this, i](CodeAddress site) {
                    return lineText(m_sources.siteOf(RankId(i), site));
                };
                found << RankComparison(other, m_recording.timeline(), RankId(i), compare, siteText).find();
            }
        }
    }
    return found;
}

void ExecutionStore::dropTooMany() {
    const auto isPart = [](const KeptExecution& kept) { return kept.part; };
    const auto tooManyEvents = [this] {
        quint64 events = eventsOf(m_recording.timeline());
        quint64 bytes = m_recording.timeline().memoryBytes();
        for (const KeptExecution& kept : m_keptExecutions) {
            events += kept.part ? eventsOf(kept.recording->timeline()) : 0;
            bytes += kept.part ? kept.recording->timeline().memoryBytes() : 0;
        }
        return (m_recording.historyEvents() != 0 && events > m_recording.historyEvents()) ||
               (m_recording.historyBytes() != 0 && bytes > m_recording.historyBytes());
    };
    for (auto part = m_keptExecutions.begin();
         (part = std::find_if(m_keptExecutions.begin(), m_keptExecutions.end(), isPart)) !=
             m_keptExecutions.end() &&
         (m_keptExecutions.size() > kMostKept || tooManyEvents());) {
        m_keptExecutions.erase(part);
    }
    while (m_keptExecutions.size() > kMostKept) {
        m_keptExecutions.pop_front();
    }
}

} // namespace stopline::replay
