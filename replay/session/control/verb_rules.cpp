#include "replay/session/control/verb_rules.h"

#include "replay/history/describe/call_words.h"
#include "replay/history/describe/words.h"
#include "replay/job/rank_process.h"
#include "replay/job/rank_table.h"
#include "replay/rewind/rewind_control.h"
#include "replay/session/core/core.h"
#include "replay/session/core/launch_settings.h"
#include "replay/session/core/rank_focus.h"
#include "replay/session/record/command_history.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/record_system.h"
#include "replay/session/record/recording_opener.h"
#include "replay/session/record/replay_order.h"
#include "replay/session/record/stopline_selection.h"
#include "replay/session/stops/cut_planner.h"
#include "replay/session/stops/stop_system.h"
#include "replay/timeline/timeline.h"

#include <QVector>

#include <algorithm>

namespace stopline::replay {

namespace {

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

QString VerbRules::whyNot(Verb verb) const {
    auto any = [this](auto condition) {
        const auto all = m_focus.processes();
        return std::any_of(all.begin(), all.end(), condition);
    };
    const auto nobody = [this](const QString& state) {
        if (m_focus.get().rank) {
            return QStringLiteral("rank %1 is not %2").arg(rankText(*m_focus.get().rank)).arg(state);
        }
        if (m_focus.get().all()) {
            return QStringLiteral("no rank is %1").arg(state);
        }
        return QStringLiteral("none of the chosen ranks is %1").arg(state);
    };
    if (QString why = whyNotExternally(m_ranks.external(), verb); !why.isEmpty()) {
        return why;
    }
    if (QString why = m_opener.whyNot(verb); !why.isEmpty()) {
        return why;
    }
    if (busy() && verb != Verb::Kill && verb != Verb::Pause) {
        return QStringLiteral("the ranks are being moved; wait or cancel");
    }
    switch (verb) {
    case Verb::Run:
        if (m_ranks.alive()) {
            return m_ranks.inPast() && m_ranks.retired()
                       ? QStringLiteral("ranks of the ended job are in the past; Restart starts it again")
                       : QStringLiteral("the job runs already; Restart starts it again");
        }
        return m_launch.next().program.isEmpty() && m_launch.next().command.isEmpty()
                   ? QStringLiteral("no program is chosen")
                   : QString();
    case Verb::Restart:
        return m_launch.next().program.isEmpty() && m_launch.next().command.isEmpty()
                   ? QStringLiteral("no program is chosen")
                   : QString();
    case Verb::Replay:
        return m_recording.hasEvents() ? QString() : QStringLiteral("nothing is recorded yet");
    case Verb::Kill:
        return m_ranks.alive() || m_ranks.retired() ? QString() : QStringLiteral("there is no job");
    case Verb::Pause:
        if (!m_ranks.alive()) {
            return QStringLiteral("there is no job");
        }
        if (!m_ranks.complete() && m_focus.get().all()) {
            return {}; // of ranks that are still to come, too
        }
        return any([](RankProcess* r) {
            const RankPhase phase = r->view().phase;
            return phase == RankPhase::Running || phase == RankPhase::Holding || phase == RankPhase::Starting;
        })
                   ? QString()
                   : nobody(QStringLiteral("running"));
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
        if (any([](RankProcess* r) { return r->view().phase == RankPhase::Exited; })) {
            return {};
        }
        [[fallthrough]];
    case Verb::Continue:
    case Verb::StepOver:
    case Verb::StepInto:
    case Verb::StepOut:
    case Verb::RunTo: {
        if (!m_ranks.alive()) {
            return QStringLiteral("there is no job");
        }
        if (!any([](RankProcess* r) { return r->stopped(); })) {
            return nobody(QStringLiteral("stopped"));
        }
        if (verb != Verb::StepOut ||
            any([](RankProcess* r) { return r->stopped() && r->view().location.function != u"main"; })) {
            return {};
        }
        QVector<RankId> inMain;
        for (const RankProcess* rank : m_focus.processes()) {
            if (rank->stopped()) {
                inMain << rank->rank();
            }
        }
        const Refusal why = outermost(QStringLiteral("main"));
        return (inMain.size() == 1 ? why.first : why.second).arg(rankListText(inMain));
    }
    case Verb::Go:
        return m_selection.stopline() ? QString()
                                      : QStringLiteral("no stopline is set: pick a point in the diagram");
    case Verb::Present:
        return m_ranks.inPast() ? QString() : QStringLiteral("no rank is in the past");
    case Verb::Undo:
        return m_history.done().empty() ? QStringLiteral("there is nothing to undo") : QString();
    case Verb::Redo:
        return m_history.undone().empty() ? QStringLiteral("there is nothing to redo") : QString();
    case Verb::Rollback:
        return m_planner.oneCall(Verb::Rollback, m_focus.subject()) ? QString() : whyNoEarlierCall();
    case Verb::Forward: {
        if (m_focus.shown().value() >= m_recording.timeline().rankCount()) {
            return QStringLiteral("nothing is recorded");
        }
        return m_planner.oneCall(Verb::Forward, m_focus.shown())
                   ? QString()
                   : noLaterCallText(m_recording.timeline(), m_focus.shown(), m_history.entries());
    }
    }
    return {};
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
