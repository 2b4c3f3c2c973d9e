#include "replay/debugger/job/rank_view.h"

#include "replay/model/describe/counted_ranks.h"
#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::replay {

QString stateText(const RankView& view) {
    auto with = [&view](const QString& text) {
        return view.detail.isEmpty() ? text : QStringLiteral("%1 (%2)").arg(text, view.detail);
    };
    switch (view.phase) {
    case RankPhase::NotStarted:
        return QStringLiteral("not started");
    case RankPhase::Starting:
        return with(QStringLiteral("starting"));
    case RankPhase::Running:
        return with(view.insideMpi ? QStringLiteral("waiting in MPI") : QStringLiteral("running"));
    case RankPhase::Holding:
        return with(QStringLiteral("holding"));
    case RankPhase::Exited:
        if (view.exitSignal != 0) {
            return view.detail.isEmpty() ? QStringLiteral("killed") : view.detail;
        }
        return QStringLiteral("exited with code %1").arg(view.exitCode);
    case RankPhase::Failed:
        return with(QStringLiteral("failed"));
    case RankPhase::Lost:
        return with(QStringLiteral("lost"));
    case RankPhase::Stopped:
        break;
    }
    switch (view.why) {
    case StopWhy::Paused:
    case StopWhy::None:
        return with(view.insideMpi ? QStringLiteral("paused in MPI") : QStringLiteral("paused"));
    case StopWhy::Breakpoint:
        return with(QStringLiteral("stopped at breakpoint"));
    case StopWhy::Watchpoint:
        return with(QStringLiteral("stopped at watchpoint"));
    case StopWhy::Step:
        return with(QStringLiteral("stopped after step"));
    case StopWhy::Signal:
        return with(QStringLiteral("stopped by signal"));
    case StopWhy::Stopline:
        return with(QStringLiteral("stopped at stopline"));
    case StopWhy::RolledBack:
        return with(QStringLiteral("rolled back"));
    case StopWhy::Forwarded:
        return with(QStringLiteral("taken forward"));
    case StopWhy::Start:
        return with(QStringLiteral("stopped at the start"));
    case StopWhy::Abort:
    case StopWhy::MpiError:
    case StopWhy::ExitNoFinalize:
        return with(QStringLiteral("stopped before the job ends"));
    case StopWhy::Departure:
        return with(QStringLiteral("stopped: departs from the recording"));
    }
    return {};
}

QString verbName(Verb verb) {
    switch (verb) {
    case Verb::Run:
        return QStringLiteral("Run");
    case Verb::Continue:
        return QStringLiteral("Continue");
    case Verb::Pause:
        return QStringLiteral("Pause");
    case Verb::StepOver:
        return QStringLiteral("Step over");
    case Verb::StepInto:
        return QStringLiteral("Step into");
    case Verb::StepOut:
        return QStringLiteral("Step out");
    case Verb::RunTo:
        return QStringLiteral("Run to cursor");
    case Verb::Kill:
        return QStringLiteral("Kill");
    case Verb::Restart:
        return QStringLiteral("Restart");
    case Verb::Replay:
        return QStringLiteral("Replay run");
    case Verb::Go:
        return QStringLiteral("Go to stopline");
    case Verb::Undo:
        return QStringLiteral("Undo");
    case Verb::Redo:
        return QStringLiteral("Redo");
    case Verb::Rollback:
        return QStringLiteral("Roll back");
    case Verb::ReverseStep:
        return QStringLiteral("Reverse step");
    case Verb::ReverseNext:
        return QStringLiteral("Reverse next");
    case Verb::ReverseFinish:
        return QStringLiteral("Reverse finish");
    case Verb::ReverseContinue:
        return QStringLiteral("Reverse continue");
    case Verb::Origin:
        return QStringLiteral("Origin");
    case Verb::Values:
        return QStringLiteral("Past values");
    case Verb::When:
        return QStringLiteral("When");
    case Verb::FirstNan:
        return QStringLiteral("First NaN");
    case Verb::GoToOutput:
        return QStringLiteral("Go to output");
    case Verb::Present:
        return QStringLiteral("Return to the present");
    case Verb::Forward:
        return QStringLiteral("Forward");
    }
    return {};
}

QString differenceText(const RankView& view) {
    return view.difference.isEmpty() ? QString()
                                     : QStringLiteral("may differ from the live run since event %1: it %2")
                                           .arg(view.differsSince.value())
                                           .arg(view.difference);
}

QString rankListText(const QVector<RankId>& ranks) {
    QVector<int> numbers;
    for (const RankId rank : ranks) {
        numbers << int(rank.value());
    }
    const bool one =
        std::all_of(numbers.begin(), numbers.end(), [&](int number) { return number == numbers.front(); });
    return numbers.isEmpty() ? QString()
                             : (one ? QStringLiteral("rank %1") : QStringLiteral("ranks %1"))
                                   .arg(countedRanksText(numbers));
}

bool stoppedByFailure(const RankView& view) {
    return view.phase == RankPhase::Stopped &&
           (view.why == StopWhy::Signal || view.why == StopWhy::Abort || view.why == StopWhy::MpiError ||
            view.why == StopWhy::ExitNoFinalize);
}

QString lineText(const SourceLocation& location) {
    return location.known() ? QStringLiteral("%1:%2").arg(location.file.section(u'/', -1)).arg(location.line)
                            : QString();
}

} // namespace stopline::replay
