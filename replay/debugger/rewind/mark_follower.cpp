#include "replay/debugger/rewind/mark_follower.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/user_expressions.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/debugger/rewind/arrival_check.h"

#include <algorithm>

namespace stopline::replay {

MarkFollower::MarkFollower(RankProcess& rank, const Target& target, Done done)
    : m_rank(&rank), m_mark(target.mark), m_wanted(m_mark.stops.back()), m_done(std::move(done)),
      m_restored(rank.view().past && rank.link()->status().replay.way == agent::PastWay::Stop) {
    STOPLINE_ASSERT(m_mark.kind == Mark::Kind::Code && m_wanted.pc != 0, "the mark has an address");
    if (m_restored || m_wanted.assignment != 0) {
        // reapply_assignments.py sets this variable. The assignment may have changed the other facts.
        m_wanted.condition = m_restored ? "" : "$stopline_assigned_" + std::to_string(m_wanted.assignment);
        m_wanted.ordinal = 1;
        m_wanted.values.clear();
        m_wanted.anyThread = m_restored;
    }
    m_isUncountedPause = target.why == StopWhy::Paused && !m_wanted.first && !m_wanted.counted &&
                         m_wanted.condition.empty() && !m_wanted.anyThread && !m_wanted.python.present;
    rank.statements().expect(m_wanted.pc, m_wanted.line);
    m_searching.start();
    rank.link()->setThreshold(EventIndex(target.place.event.value() + 1));
    insertBreakpoint();
}

void MarkFollower::insertBreakpoint() {
    const auto inserted = [this, self = QPointer(this)](const Result<mi::Breakpoint>& breakpoint) {
        if (!self || !m_done || m_rank->ended()) {
            return;
        }
        if (breakpoint) {
            m_breakpoint = breakpoint.value().number;
            m_rank->letGo();
        } else if (!m_wanted.condition.empty()) {
            m_wanted.condition.clear(); // the values have to tell the visits apart
            insertBreakpoint();
        } else {
            m_done({Outcome::Kind::Failed}, breakpoint.error().text);
        }
    };
    if (m_wanted.python.present && !m_restored) {
        insertLineArrival(*m_rank, m_wanted.python, inserted);
    } else {
        mi::insertWithCondition(*m_rank->gdb(), QStringLiteral("*0x%1").arg(m_wanted.pc, 0, 16),
                                QString::fromStdString(m_wanted.condition), inserted);
    }
}

void MarkFollower::onStop() {
    const RankView& view = m_rank->view();
    if (view.why == StopWhy::Stopline) { // the next call begins
        miss();
        return;
    }
    if (!m_rank->lastStop().breakpoints.contains(m_breakpoint)) {
        isAtPythonBreakpoint(*m_rank) ? m_rank->letGo() : finish({Outcome::Kind::Failed}, stateText(view));
        return;
    }
    // The library counts Python lines, and a signal handler runs none of the user's code.
    if (m_wanted.python.present || (m_restored && view.userFrame == 0)) {
        arrive();
        return;
    }
    const bool own = m_wanted.anyThread || m_wanted.thread.matches(m_rank->observedStop().thread, !view.past);
    m_othersPassed = m_othersPassed || !own;
    const bool early = own && ++m_passes < m_wanted.ordinal;
    if (early) {
        m_searching.restart();
    }
    // In a parallel region the count can be too high: gdb may report a hit twice, and schedules differ.
    if (early && (!m_wanted.counted || m_wanted.values.empty())) {
        m_rank->letGo();
    } else if (m_wanted.depth == 0 && m_wanted.values.empty()) {
        // A pause without gdb has noted nothing that tells the visits of its address apart.
        const bool anyVisit =
            !m_wanted.first && !m_wanted.counted && !m_wanted.anyThread && m_wanted.assignment == 0;
        own ? arrive(m_wanted.ordinal == 0 || anyVisit) : passOn();
    } else {
        m_rank->gdb()->stack(m_rank->thread(), 256,
                             [this, self = QPointer(this), own](const Result<QVector<mi::Frame>>& frames) {
                                 if (self && m_done && !m_rank->ended()) {
                                     frames ? examine(own, frames.value()) : arrive(true);
                                 }
                             });
    }
}

void MarkFollower::examine(bool ownThread, const QVector<mi::Frame>& frames) {
    if (ownThread && m_wanted.depth != 0 && depthOf(frames) != m_wanted.depth) {
        passOn();
    } else if (m_wanted.values.empty()) {
        ownThread ? arrive() : passOn();
    } else {
        readFrameValues(m_rank, frames, [this, self = QPointer(this), ownThread](const auto& found) {
            if (self && m_done && m_rank && !m_rank->ended()) {
                compare(ownThread, found);
            }
        });
    }
}

void MarkFollower::compare(bool ownThread, const FrameValues& found) {
    const bool matches = std::ranges::all_of(m_wanted.values, [&](const auto& one) {
        return one.first.first > 0 || (found.contains(one.first) && found.at(one.first) == one.second);
    });
    if (ownThread && m_passes < m_wanted.ordinal) {
        m_earlier = matches ? m_passes : m_earlier;
        passOn();
        return;
    }
    (ownThread ? m_ownMatched : m_otherMatched) |= matches;
    // A variable that has differed at every visit may be unset, or the counter of an outer loop.
    const bool isLikely = ownThread && m_visits.look(m_passes, m_wanted.values, found);
    m_passedLikely = m_passedLikely || isLikely;
    if (isLikely && (m_visits.isExact() || (m_wanted.counted && m_passes == m_wanted.ordinal))) {
        arrive();
    } else if (ownThread && (m_earlier != 0 ? !m_ownMatched
                                            : m_wanted.counted && m_passes > m_wanted.ordinal &&
                                                  m_visits.best() == m_wanted.ordinal && m_visits.unique())) {
        miss(); // the right visit is known; variables that are unset or shared can differ there
    } else {
        passOn();
    }
}

void MarkFollower::passOn() {
    constexpr qint64 kSearchMs = 5000; // a visit costs a few milliseconds
    if (m_searching.elapsed() < kSearchMs) {
        m_rank->letGo();
    } else {
        m_passedLikely ? miss(true) : arrive(true);
    }
}

void MarkFollower::arrive(bool doubtful) {
    doubtful = doubtful || m_isUncountedPause;
    if (seek::Stop& stop = m_mark.stops.back(); !doubtful && !m_restored && !stop.python.present &&
                                                !stop.anyThread && stop.condition == m_wanted.condition) {
        stop.ordinal = m_passes;
        stop.counted = true;
    }
    finish({Outcome::Kind::Arrived, doubtful});
}

void MarkFollower::miss(bool doubtful) {
    Outcome outcome{Outcome::Kind::Missed, false, m_mark};
    seek::Stop& stop = outcome.retry.stops.detachBack();
    const bool earlier = m_earlier != 0 && !m_ownMatched;
    if (!earlier && m_othersPassed && (!m_visits.best() || (m_otherMatched && !m_ownMatched))) {
        // The threads have divided their work differently. Their outer frames differ.
        stop.anyThread = true;
        stop.counted = false;
        stop.ordinal = 1;
        stop.depth = 0;
        std::erase_if(stop.values, [](const auto& one) { return one.first.first > 0; });
    } else if (earlier || m_visits.best()) {
        stop.ordinal = earlier ? m_earlier : *m_visits.best();
        stop.values.clear();
        outcome.doubtful = doubtful || m_isUncountedPause || (!earlier && !m_visits.unique());
    } else {
        outcome.retry = {};
    }
    finish(outcome);
}

void MarkFollower::finish(const Outcome& outcome, const QString& problem) {
    m_rank->link()->setThreshold(kNoThreshold);
    m_rank->gdb()->deleteBreakpoint(std::exchange(m_breakpoint, 0),
                                    [this, self = QPointer(this), outcome, problem](const Status&) {
                                        if (self && m_done) {
                                            m_done(outcome, problem);
                                        }
                                    });
}

void MarkFollower::cancel() {
    m_done = nullptr;
    if (m_breakpoint != 0 && m_rank->stopped()) {
        m_rank->gdb()->deleteBreakpoint(m_breakpoint, [](const Status&) {});
    }
}

} // namespace stopline::replay
