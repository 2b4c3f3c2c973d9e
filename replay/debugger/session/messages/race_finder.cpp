#include "replay/debugger/session/messages/race_finder.h"

#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/session/api/race_api.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/coverage/trace_coverage.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"

#include <QTimer>

#include <cstdint>
#include <utility>

namespace stopline::replay {

namespace {

constexpr std::uint64_t kEventsPerSlice = 50'000; ///< a few milliseconds of work

} // namespace

RaceFinder::RaceFinder(Core& core, RecordSystem& record)
    : m_events(core.events), m_recording(record.recording), m_sources(record.sources), m_order(record.order) {
    connect(&m_events, &SessionEvents::timelineChanged, this, &RaceFinder::findSoon);
    connect(&m_events, &SessionEvents::timelineReplaced, this, [this] {
        m_foundRaces.clear();
        findSoon();
    });
    connect(&m_order, &ReplayOrder::recordingReleased, this, [this] {
        if (std::exchange(m_racesWait, false)) {
            findSoon();
        }
    });
}

const RaceAnalysis& RaceFinder::analysis() const {
    return m_recording.get().races();
}

const std::vector<Race>& RaceFinder::found() const {
    return m_foundRaces;
}

void RaceFinder::findSoon() {
    if (!m_racesDue) {
        m_racesDue = true;
        QTimer::singleShot(0, this, [this] { findSome(); });
    }
}

QString RaceFinder::noRacesText() const {
    if (!m_recording.hasEvents()) {
        return tr("nothing raced: nothing is recorded");
    }
    if (m_recording.timeline().isPartial()) {
        return tr("races are searched when all events are loaded; `refresh all` loads them");
    }
    if (m_recording.timeline().usesAnySource() && m_recording.timeline().rankCount() > kMostRacingRanks) {
        return tr("races are not searched in a job of more than %1 ranks").arg(kMostRacingRanks);
    }
    if (const Coverage coverage = coverageOfTrace(m_recording.timeline());
        coverage.extent() != Coverage::Extent::Whole) {
        return negativeAnswer(tr("nothing raced"), coverage);
    }
    if (analysis().windows() == 0) {
        return tr("nothing raced: the program has no wildcard receive or probe");
    }
    return tr("nothing raced: each wildcard receive had only one possible message");
}

QString RaceFinder::describe(const Race& race) const {
    const Timeline& timeline = m_recording.timeline();
    const Call call = timeline.call(race.call);
    const SourceLocation where = m_sources.sourceOf(race.call);
    QString place = QStringLiteral("rank %1's %2 at event %3")
                        .arg(rankText(race.call.rank),
                             functionText(timeline.details(race.call.rank, call.beginDetails).function))
                        .arg(call.begin.value());
    if (where.known()) {
        place += QStringLiteral(" (%1:%2)").arg(where.file.section(u'/', -1)).arg(where.line);
    }
    const bool nothing = race.kind == RaceKind::FailedProbe || race.kind == RaceKind::CancelledReceive;
    if (race.alternatives == 1) {
        return QStringLiteral("%1 raced: %2 message could have come")
            .arg(place, nothing ? QStringLiteral("a") : QStringLiteral("another"));
    }
    return QStringLiteral("%1 raced: %2 %3messages could have come")
        .arg(place)
        .arg(race.alternatives)
        .arg(nothing ? QString() : QStringLiteral("other "));
}

void RaceFinder::findSome() {
    m_racesDue = false;
    if (m_order.preparing()) {
        m_racesWait = true; // it looks for them itself, and then they must stay as they are
        return;
    }
    if (m_recording.timeline().usesAnySource() && m_recording.timeline().rankCount() <= kMostRacingRanks &&
        !m_recording.timeline().isPartial() && !m_recording.edit().findRaces(kEventsPerSlice)) {
        findSoon();
        return; // told when all is known: what is known of half of the events may be taken back
    }
    m_foundRaces = m_recording.get().races().races();
    emit m_events.racesChanged();
    emit finished();
}

} // namespace stopline::replay
