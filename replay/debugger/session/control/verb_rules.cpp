#include "replay/debugger/session/control/verb_rules.h"

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/rank_focus.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/replay_order.h"
#include "replay/debugger/session/record/stopline_selection.h"
#include "replay/debugger/session/record/undo_stack.h"
#include "replay/debugger/session/stops/cut_planner.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"

#include <QVector>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using RefusalReason = CommandRefusal::Reason;

namespace {

CommandRefusal refusalUnless(bool isPossible, RefusalReason reason, const QString& text) {
    return isPossible ? CommandRefusal() : CommandRefusal{reason, text};
}

/// Why a rank cannot go forward; what stood inside a call that has not ended is brought back there by Undo
/// alone.
QString noLaterCallText(const Timeline& timeline, RankId rank, const QVector<HistoryEntry>& commands) {
    QString text = QStringLiteral("the recording has no later finished call of rank %1").arg(rankText(rank));
    const EventIndex last = timeline.lastEvent(rank);
    if (last.value() == 0 || !timeline.isBegin(rank, last)) {
        return text;
    }
    text += QStringLiteral(": its %1 at event %2 has not ended")
                .arg(functionText(timeline.details(rank, timeline.eventDetails(rank, last)).function))
                .arg(last.value());
    const auto index = static_cast<std::size_t>(rank.value());
    for (qsizetype undos = 1; undos <= commands.size(); ++undos) {
        const Cut& before = commands.at(commands.size() - undos).before;
        if (index < before.size() && before[index].event == last && before[index].inside) {
            return text + (undos == 1 ? QStringLiteral("; Undo goes back into it")
                                      : QStringLiteral("; Undo, %1 times, goes back into it").arg(undos));
        }
    }
    return text;
}

QString whyNotExternally(RankTable::External kind, Verb verb) {
    if (kind == RankTable::External::None || verb == Verb::Kill) {
        return {};
    }
    if (kind == RankTable::External::Cores) {
        return QStringLiteral("core files cannot run, and have no message history");
    }
    const bool forward = verb == Verb::Continue || verb == Verb::Pause || verb == Verb::StepOver ||
                         verb == Verb::StepInto || verb == Verb::StepOut || verb == Verb::RunTo;
    return forward ? QString()
                   : QStringLiteral("an attached job has no message history and cannot be restarted");
}

} // namespace

VerbRules::VerbRules(Core& core, RecordSystem& record, StopSystem& stops)
    : m_ranks(core.ranks), m_rewind(core.rewind), m_launch(core.launch), m_focus(core.focus),
      m_recording(record.recording), m_opener(record.opener), m_history(record.history),
      m_selection(record.selection), m_order(record.order), m_planner(stops.planner) {}

CommandRefusal VerbRules::refusalOf(Verb verb) const {
    using enum RefusalReason;
    if (const QString why = whyNotExternally(m_ranks.external(), verb); !why.isEmpty()) {
        return {ExternalJob, why};
    }
    if (const QString why = m_opener.whyNot(verb); !why.isEmpty()) {
        return {m_opener.opened() != nullptr ? OpenedRecording : Busy, why};
    }
    if (busy() && verb != Verb::Kill && verb != Verb::Pause) {
        return {Busy, u"the ranks are being moved; wait or cancel"_s};
    }
    switch (verb) {
    case Verb::Run:
    case Verb::Restart:
        return refusalOfStart(verb);
    case Verb::Replay:
        return refusalUnless(m_recording.hasEvents(), NoJob, u"nothing is recorded yet"_s);
    case Verb::Kill:
        return refusalUnless(m_ranks.alive() || m_ranks.retired(), NoJob, u"there is no job"_s);
    case Verb::Pause:
        return refusalOfPause();
    case Verb::Origin:
    case Verb::Values:
    case Verb::When:
    case Verb::FirstNan:
    case Verb::GoToOutput:
        return {};
    case Verb::ReverseStep:
    case Verb::ReverseNext:
    case Verb::ReverseFinish:
    case Verb::ReverseContinue:
        if (std::ranges::any_of(m_focus.processes(), [](const RankProcess* one) {
                return one->view().phase == RankPhase::Exited;
            })) {
            return {};
        }
        [[fallthrough]];
    case Verb::Continue:
    case Verb::StepOver:
    case Verb::StepInto:
    case Verb::StepOut:
    case Verb::RunTo:
        return refusalOfResume(verb);
    case Verb::Go:
        return refusalUnless(bool(m_selection.stopline()), NoStopline,
                             u"no stopline is set: pick a point in the diagram"_s);
    case Verb::Present:
        return refusalUnless(m_ranks.inPast() || isAwayInHistory(), NoDestination,
                             u"no rank is in the past"_s);
    case Verb::Undo:
        return refusalUnless(!m_history.done().empty(), NoDestination, u"there is nothing to undo"_s);
    case Verb::Redo:
        return refusalUnless(!m_history.undone().empty(), NoDestination, u"there is nothing to redo"_s);
    case Verb::Rollback:
        if (!m_planner.hasOneCall(Verb::Rollback, m_focus.subject()) &&
            m_planner.decidesOneCall(Verb::Rollback, m_focus.subject())) {
            return {NoDestination, whyNoEarlierCall()};
        }
        return {};
    case Verb::Forward:
        if (m_focus.shown().value() >= m_recording.timeline().rankCount()) {
            return {NoJob, u"nothing is recorded"_s};
        }
        if (!m_planner.hasOneCall(Verb::Forward, m_focus.shown())) {
            return {NoDestination,
                    noLaterCallText(m_recording.timeline(), m_focus.shown(), m_history.entries())};
        }
        return {};
    }
    return {};
}

CommandRefusal VerbRules::refusalOfStart(Verb verb) const {
    if (verb == Verb::Run && m_ranks.alive()) {
        return {RefusalReason::JobExists,
                m_ranks.inPast() && m_ranks.retired()
                    ? u"ranks of the ended job are in the past; Restart starts it again"_s
                    : u"the job runs already; Restart starts it again"_s};
    }
    const bool hasProgram = !m_launch.next().program.isEmpty() || !m_launch.next().command.isEmpty();
    return refusalUnless(hasProgram, RefusalReason::NoProgram, u"no program is chosen"_s);
}

CommandRefusal VerbRules::refusalOfPause() const {
    if (!m_ranks.alive()) {
        return {RefusalReason::NoJob, u"there is no job"_s};
    }
    if (!m_ranks.complete() && m_focus.get().all()) {
        return {}; // of ranks that are still to come, too
    }
    const auto runs = [](const RankProcess* one) {
        const RankPhase phase = one->view().phase;
        return phase == RankPhase::Running || phase == RankPhase::Holding || phase == RankPhase::Starting;
    };
    return std::ranges::any_of(m_focus.processes(), runs) ? CommandRefusal() : nobodyIs(u"running"_s);
}

CommandRefusal VerbRules::refusalOfResume(Verb verb) const {
    if (!m_ranks.alive()) {
        return {RefusalReason::NoJob, u"there is no job"_s};
    }
    QVector<RankId> inMain;
    for (const RankProcess* rank : m_focus.processes()) {
        if (!rank->stopped()) {
            continue;
        }
        if (verb != Verb::StepOut || rank->view().location.function != u"main") {
            return {};
        }
        inMain << rank->rank();
    }
    if (inMain.isEmpty()) {
        return nobodyIs(u"stopped"_s);
    }
    const Refusal why = outermost(u"main"_s);
    return {RefusalReason::NoDestination,
            (inMain.size() == 1 ? why.first : why.second).arg(rankListText(inMain))};
}

CommandRefusal VerbRules::nobodyIs(const QString& state) const {
    const Focus focus = m_focus.get();
    if (focus.rank) {
        return {RefusalReason::RankState, u"rank %1 is not %2"_s.arg(rankText(*focus.rank), state)};
    }
    return {RefusalReason::RankState,
            (focus.all() ? u"no rank is %1"_s : u"none of the chosen ranks is %1"_s).arg(state)};
}

/// A rank at the end of an earlier span has no past process.
bool VerbRules::isAwayInHistory() const {
    if (!m_planner.hasWholeRun()) {
        return false;
    }
    constexpr std::uint64_t kEventsAfterLog = 2; // the log has no MPI_Finalize
    return std::ranges::any_of(m_ranks.loneRanks(), [this](const LoneRank& one) {
        const Target& opening = m_planner.openingPlaces().at(std::size_t(one.rank.value()));
        return opening.mark.kind == Mark::Kind::Exit
                   ? one.last.value() + kEventsAfterLog < opening.place.event.value()
                   : one.last != opening.place.event;
    });
}

bool VerbRules::busy() const {
    return m_rewind.state() != RewindControl::State::Idle || m_order.preparing();
}

bool VerbRules::blocked(Verb verb) const {
    return busy() || m_ranks.isExternal() || !m_opener.whyNot(verb).isEmpty();
}

Refusal VerbRules::outermost(const QString& function) {
    return {QStringLiteral("%1 is in its outermost function %2; there is nothing to step out to")
                .arg(QStringLiteral("%1"), function),
            QStringLiteral("%1 are in their outermost function %2; there is nothing to step out to")
                .arg(QStringLiteral("%1"), function)};
}

QString VerbRules::whyNoEarlierCall() const {
    const RankId rank = m_focus.subject();
    const EventIndex first = m_recording.timeline().firstEvent(rank);
    return first.value() > 1
               ? QStringLiteral(
                     "the history of rank %1 starts at event %2; its calls before are not known any more")
                     .arg(rankText(rank))
                     .arg(first.value())
               : QStringLiteral("rank %1 has no earlier call").arg(rankText(rank));
}

} // namespace stopline::replay
