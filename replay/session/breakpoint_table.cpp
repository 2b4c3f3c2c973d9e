#include "replay/session/breakpoint_table.h"

#include "gdbmi/gdb/gdb_session.h"
#include "replay/describe/words.h"
#include "replay/job/countdown.h"
#include "replay/job/rank_table.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/launch_settings.h"
#include "replay/session/notices.h"
#include "replay/session/session_events.h"

#include <QObject>
#include <QPointer>

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

/// A place that gdb does not know yet is no reason to refuse: what is left is one that it cannot read, or the
/// condition.
QString refusalRemedy(const QString& error, bool conditional) {
    if (error.contains(QStringLiteral("symbol table"))) {
        return QStringLiteral("Compile the program with -g.");
    }
    const bool place =
        error.contains(QStringLiteral("linespec")) || error.contains(QStringLiteral("Junk at end"));
    return conditional && !place ? QStringLiteral("Check the condition: it is read where the breakpoint is.")
                                 : QStringLiteral("Check the location: FILE:LINE or a function.");
}

} // namespace

BreakpointTable::BreakpointTable(SessionEvents& events, const RankTable& ranks, const RewindControl& rewind,
                                 Notices& notices, const LaunchSettings& launch)
    : m_events(events), m_ranks(ranks), m_rewind(rewind), m_notices(notices), m_launch(launch) {}

int BreakpointTable::add(const QString& location, const QString& condition, std::optional<RankId> onlyRank) {
    const auto refuse = [this, &location](const QString& why) {
        m_notices.say(Severity::Warning,
                      QObject::tr("There can be no breakpoint at %1: %2").arg(location, why), {});
        return 0;
    };
    if (location.trimmed().startsWith(u'-')) { // gdb would take it for an option
        return refuse(QObject::tr("a place is FILE:LINE, a function or *ADDRESS."));
    }
    // How many ranks a launcher's own command line gives is known only when they are there.
    const bool told =
        !m_ranks.alive() && m_launch.next().command.isEmpty() && !m_launch.next().program.isEmpty();
    const int count = told ? m_launch.next().ranks : m_ranks.count();
    if (onlyRank && count > 0 && (onlyRank->value() < 0 || onlyRank->value() >= count)) {
        return refuse(
            count == 1 ? QObject::tr("there is no rank %1; the job has only rank 0.").arg(rankText(*onlyRank))
                       : QObject::tr("there is no rank %1; the job has %2 ranks, 0 to %3.")
                             .arg(rankText(*onlyRank))
                             .arg(count)
                             .arg(count - 1));
    }
    BreakpointState state;
    state.shown.id = m_nextBreakpoint++;
    state.shown.location = location;
    state.shown.condition = condition;
    state.shown.onlyRank = onlyRank;
    m_breakpoints.push_back(state);
    const int id = state.shown.id;
    if (!m_rewind.moving()) { // else they are set on arrival
        for (RankProcess* rank : m_ranks.processes()) {
            insertWhileStopped(id, rank);
        }
    }
    emit m_events.breakpointsChanged();
    return id;
}

void BreakpointTable::remove(int id) {
    setEnabled(id, false);
    auto& all = m_breakpoints;
    all.erase(
        std::remove_if(all.begin(), all.end(), [id](const BreakpointState& b) { return b.shown.id == id; }),
        all.end());
    emit m_events.breakpointsChanged();
}

void BreakpointTable::setEnabled(int id, bool enabled) {
    BreakpointState* state = find(id);
    if (state == nullptr || state->shown.enabled == enabled) {
        return;
    }
    state->shown.enabled = enabled;
    state->refused.clear();
    if (!m_rewind.moving()) {
        for (RankProcess* rank : m_ranks.processes()) {
            const auto number = state->numbers.find(rank->rank().value());
            const int known = number == state->numbers.end() ? 0 : number->second;
            if (!enabled) {
                state->numbers.erase(rank->rank().value());
                if (known != 0) {
                    rank->whileStopped(
                        [guarded = QPointer<RankProcess>(rank), known](const std::function<void()>& done) {
                            if (!guarded) {
                                done();
                                return;
                            }
                            guarded->gdb()->deleteBreakpoint(known, [done](const Status&) { done(); });
                        });
                }
                continue;
            }
            insertWhileStopped(id, rank);
        }
    }
    emit m_events.breakpointsChanged();
}

QVector<UserBreakpoint> BreakpointTable::list() const {
    QVector<UserBreakpoint> all;
    for (const BreakpointState& state : m_breakpoints) {
        all.push_back(state.shown);
        QVector<RankId> ranks;
        for (const auto& [rank, why] : state.refused) {
            ranks << RankId(rank);
        }
        if (!ranks.isEmpty()) {
            const QString why = state.refused.begin()->second;
            all.back().refused =
                state.numbers.empty() ? why : QStringLiteral("%1 (%2)").arg(why, rankListText(ranks));
        }
    }
    return all;
}

bool BreakpointTable::settled(int id) const {
    const auto state = std::find_if(m_breakpoints.begin(), m_breakpoints.end(),
                                    [id](const BreakpointState& one) { return one.shown.id == id; });
    if (state == m_breakpoints.end() || !state->shown.enabled || m_rewind.moving()) {
        return true; // on a journey they are set on arrival
    }
    const auto all = m_ranks.processes();
    return std::all_of(all.begin(), all.end(), [state](const RankProcess* rank) {
        const bool concerned = !state->shown.onlyRank || *state->shown.onlyRank == rank->rank();
        // A rank that has not joined gets its breakpoints then, before it goes on.
        const bool live = rank->attached() && !rank->ended() && rank->view().phase != RankPhase::Failed;
        return !concerned || !live || state->numbers.count(rank->rank().value()) != 0 ||
               state->refused.count(rank->rank().value()) != 0;
    });
}

void BreakpointTable::beginJob() {
    m_heldAtStart = false;
    for (BreakpointState& state : m_breakpoints) {
        state.numbers.clear();
        state.refused.clear();
    }
}

void BreakpointTable::applyTo(RankProcess* rank, std::function<void()> done) {
    const Countdown one(std::move(done));
    for (BreakpointState& state : m_breakpoints) {
        one.begin();
        insert(state, rank, one);
    }
    one();
}

void BreakpointTable::clearFrom(RankProcess* rank, std::function<void()> done) {
    const Countdown one(std::move(done));
    for (BreakpointState& state : m_breakpoints) {
        const auto it = state.numbers.find(rank->rank().value());
        if (it != state.numbers.end()) {
            one.begin();
            rank->gdb()->deleteBreakpoint(it->second, [one](const Status&) { one(); });
            state.numbers.erase(it);
        }
    }
    one();
}

void BreakpointTable::leaveProcess(RankId rank, RankProcess* previous) {
    if (previous != nullptr && !previous->ended()) {
        clearFrom(previous, [] {});
    }
    for (BreakpointState& state : m_breakpoints) {
        state.numbers.erase(rank.value());
        state.refused.erase(rank.value());
    }
}

bool BreakpointTable::holdsAtStart(RankProcess* rank) {
    const bool refuses =
        std::any_of(m_breakpoints.begin(), m_breakpoints.end(), [rank](const BreakpointState& state) {
            return state.shown.enabled && state.refused.count(rank->rank().value()) != 0;
        });
    if (refuses && !m_heldAtStart) {
        m_heldAtStart = true;
        m_notices.say(Severity::Warning,
                      QStringLiteral("The job is held at its start, as a breakpoint could not be set."),
                      QStringLiteral("Correct or remove the breakpoint, then Continue."));
        for (RankProcess* other : m_ranks.processes()) {
            if (other != rank && other->view().phase == RankPhase::Running) {
                other->pause(); // let go before this one was asked
            }
        }
    }
    return m_heldAtStart;
}

void BreakpointTable::warnOfMissingRanks() {
    for (const BreakpointState& state : m_breakpoints) {
        if (state.shown.onlyRank && state.shown.onlyRank->value() >= m_ranks.count()) {
            m_notices.say(Severity::Warning,
                          QStringLiteral("The breakpoint at %1 is for rank %2; the job has ranks 0 to %3.")
                              .arg(state.shown.location)
                              .arg(rankText(*state.shown.onlyRank))
                              .arg(m_ranks.count() - 1));
        }
    }
}

void BreakpointTable::onConditionFailed(RankProcess* rank, int number, const QString& why) {
    for (const BreakpointState& state : m_breakpoints) {
        const auto it = state.numbers.find(rank->rank().value());
        if (it == state.numbers.end() || it->second != number) {
            continue;
        }
        const QString what = QStringLiteral("%1 if %2").arg(state.shown.location, state.shown.condition);
        if (m_notices.firstTime(QStringLiteral("condition ") + what + why)) {
            m_notices.say(
                Severity::Warning,
                QStringLiteral(
                    "Rank %1 stops at the breakpoint at %2, as its condition cannot be evaluated: %3")
                    .arg(rankText(rank->rank()))
                    .arg(what, why),
                QStringLiteral("Change the condition, for example to one that first tests what it needs, or "
                               "remove it."));
        }
    }
}

void BreakpointTable::countHit(RankProcess* rank) {
    if (rank->view().why != StopWhy::Breakpoint) {
        return;
    }
    for (BreakpointState& state : m_breakpoints) {
        const auto it = state.numbers.find(rank->rank().value());
        if (it != state.numbers.end() && rank->lastStop().breakpoints.contains(it->second)) {
            ++state.shown.hits;
            emit m_events.breakpointsChanged();
        }
    }
}

std::map<int, int> BreakpointTable::hitCounts() const {
    std::map<int, int> hits;
    for (const BreakpointState& state : m_breakpoints) {
        hits[state.shown.id] = state.shown.hits;
    }
    return hits;
}

void BreakpointTable::setHitCounts(const std::map<int, int>& hits) {
    for (BreakpointState& state : m_breakpoints) {
        const auto it = hits.find(state.shown.id);
        state.shown.hits = it == hits.end() ? 0 : it->second;
    }
    emit m_events.breakpointsChanged();
}

QString BreakpointTable::conditionHit(RankProcess* rank) const {
    QString condition;
    for (const BreakpointState& state : m_breakpoints) {
        const auto it = state.numbers.find(rank->rank().value());
        if (it == state.numbers.end() || !rank->lastStop().breakpoints.contains(it->second)) {
            continue;
        }
        if (state.shown.condition.isEmpty()) {
            return {};
        }
        condition = state.shown.condition;
    }
    return condition;
}

bool BreakpointTable::allVisitsWereStops(RankProcess* rank) const {
    const int number = rank->rank().value();
    return std::any_of(m_breakpoints.begin(), m_breakpoints.end(), [&](const BreakpointState& state) {
        const auto it = state.numbers.find(number);
        const auto since = state.since.find(number);
        return it != state.numbers.end() && rank->lastStop().breakpoints.contains(it->second) &&
               (since == state.since.end() || since->second < rank->view().place.event);
    });
}

BreakpointTable::BreakpointState* BreakpointTable::find(int id) {
    const auto it = std::find_if(m_breakpoints.begin(), m_breakpoints.end(),
                                 [id](const BreakpointState& b) { return b.shown.id == id; });
    return it == m_breakpoints.end() ? nullptr : &*it;
}

void BreakpointTable::insert(BreakpointState& state, RankProcess* rank, const std::function<void()>& done) {
    const int number = rank->rank().value();
    if (!state.shown.enabled || (state.shown.onlyRank && *state.shown.onlyRank != rank->rank()) ||
        state.numbers.count(number) != 0) {
        done();
        return;
    }
    const int id = state.shown.id;
    rank->gdb()->insertBreakpoint(
        state.shown.location, state.shown.condition, false,
        [this, id, number, done, guarded = QPointer<RankProcess>(rank)](Result<mi::Breakpoint> bp) {
            BreakpointState* now = find(id);
            if (now == nullptr) { // removed meanwhile
                if (bp && guarded) {
                    guarded->gdb()->deleteBreakpoint(bp.value().number, [](const Status&) {});
                }
                done();
                return;
            }
            if (!bp && (bp.error().code == ErrorCode::GdbDied || bp.error().code == ErrorCode::Cancelled)) {
                done(); // nobody has refused anything: the rank is gone, and that is told by itself
                return;
            }
            if (!bp) {
                now->refused[number] = bp.error().text;
                const QString what =
                    now->shown.condition.isEmpty()
                        ? now->shown.location
                        : QStringLiteral("%1 if %2").arg(now->shown.location, now->shown.condition);
                emit m_events.breakpointsChanged();
                // The same mistake in every rank is said once.
                if (guarded && !guarded->ended() && m_notices.firstTime(what + bp.error().text)) {
                    m_notices.say(Severity::Warning,
                                  QStringLiteral("The breakpoint at %1 could not be set: %2")
                                      .arg(what, bp.error().text),
                                  refusalRemedy(bp.error().text, !now->shown.condition.isEmpty()));
                }
                done();
                return;
            }
            if (bp.value().pending && m_notices.firstTime(QStringLiteral("pending ") + now->shown.location)) {
                m_notices.say(Severity::Warning,
                              QStringLiteral("There is no code at %1 yet.").arg(now->shown.location),
                              QStringLiteral("The breakpoint is set when a library that has it is loaded; "
                                             "else check the name and the line, and "
                                             "that the file is compiled with -g."));
            }
            // The program may have been built anew since the last job: the first rank says where it is in
            // this one.
            const bool first = now->numbers.empty();
            now->numbers[number] = bp.value().number;
            now->since.erase(number);
            if (guarded && !guarded->link()->status().atGate) {
                now->since[number] = std::max(guarded->view().place.event, guarded->link()->status().event);
            }
            if (bp.value().pending) {
                now->shown.pending = now->shown.pending || first;
            } else if (first || now->shown.pending) {
                now->shown.pending = false;
                now->shown.file = bp.value().fullName.isEmpty() ? bp.value().file : bp.value().fullName;
                now->shown.line = bp.value().line;
            }
            emit m_events.breakpointsChanged();
            done();
        });
}

void BreakpointTable::insertWhileStopped(int id, RankProcess* rank) {
    rank->whileStopped([this, id, guarded = QPointer<RankProcess>(rank)](const std::function<void()>& done) {
        BreakpointState* state = find(id);
        if (state == nullptr || !guarded) {
            done();
            return;
        }
        insert(*state, guarded, done);
    });
}

} // namespace stopline::replay
