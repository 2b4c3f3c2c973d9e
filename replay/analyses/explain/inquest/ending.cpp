#include "replay/analyses/explain/inquest/ending.h"

#include "replay/analyses/explain/plans/omissions.h"
#include "replay/debugger/session/api/query_api.h"
#include "replay/debugger/session/api/run_api.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <QRegularExpression>
#include <algorithm>
#include <csignal>
#include <sys/wait.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using explain::Symptom;

namespace {

/// A restored rank can stand before the end that its trace has.
const RankEnd* recordedEnd(const Timeline& timeline, RankId rank) {
    return rank.value() < timeline.rankCount() ? timeline.endOf(rank) : nullptr;
}

int fatalSignalOf(const RankView& view, const RankEnd* end) {
    if (view.phase == RankPhase::Stopped && view.why == StopWhy::Signal) {
        return signalOfName(view.signalName);
    }
    if (view.exitSignal != 0) {
        return view.exitSignal;
    }
    return end != nullptr && end->kind == RankEnd::Kind::Signal ? end->code : 0;
}

bool hasFinalized(const Timeline& timeline, RankId rank) {
    const auto last = lastCallOf(timeline, rank);
    return last && detailsOf(timeline, *last).function == trace::FunctionId::Finalize;
}

const Finding* uncaughtException(const std::vector<Finding>& findings, RankId rank) {
    const auto found = std::ranges::find_if(findings, [rank](const Finding& one) {
        return one.kind == FindingKind::Exception && one.ranks.contains(rank);
    });
    return found != findings.end() ? &*found : nullptr;
}

Ending endingOfRank(const RankView& view, const Implementations& session,
                    const std::vector<Finding>& findings) {
    const Timeline& timeline = session.recording.timeline();
    const bool isRestored = session.run.isRestored();
    const RankEnd* end = isRestored ? recordedEnd(timeline, view.rank) : nullptr;
    const int signal = fatalSignalOf(view, end);
    const QString text = u"Rank %1: %2."_s.arg(rankText(view.rank), stateText(view));
    const bool hasExited = view.phase == RankPhase::Exited && !view.endedWithJob;
    if (view.phase == RankPhase::Lost || (signal != 0 && !isOwnFault(signal) && !view.endedWithJob)) {
        return {Symptom::Killed, text, view, signal};
    }
    if (stoppedByFailure(view) || view.phase == RankPhase::Failed || (hasExited && view.exitCode != 0) ||
        (end != nullptr && end->isFailure())) {
        return {Symptom::Failure, text, view, signal};
    }
    // After an exception, Python waits for the other ranks in MPI_Finalize.
    if (const Finding* exception = uncaughtException(findings, view.rank)) {
        const FindingSource& source = exception->sides.front().source;
        RankView raised = view;
        raised.location = {source.file, source.line, {}, {}};
        return {Symptom::Failure, text, raised};
    }
    return hasExited || (isRestored && hasFinalized(timeline, view.rank))
               ? Ending()
               : Ending{Symptom::Unfinished, u"The job has not finished."_s};
}

/// A replay does not repeat a signal from outside, so only the file knows of it.
Ending endingFromOutside(const RecordingFile& file, const RankApi& ranks) {
    Ending ending;
    for (int i = 0; i < std::min(file.rankCount(), ranks.rankCount()); ++i) {
        const RecordedRank& rank = file.ranks[std::size_t(i)];
        const int signal =
            rank.waitStatus != -1 && WIFSIGNALED(rank.waitStatus) ? WTERMSIG(rank.waitStatus) : 0;
        if (signal == SIGKILL && rank.endedBy.empty() && (file.firstFailed < 0 || file.firstFailed == i)) {
            return {Symptom::Killed,
                    u"Rank %1 of the recorded job: %2."_s.arg(rankText(RankId(i)), endText(rank)),
                    ranks.rank(RankId(i)), signal};
        }
        if (signal != 0 || rank.waitStatus == -1) {
            ending = {Symptom::Unfinished, u"The recorded job has not finished."_s};
        }
    }
    return ending;
}

bool describesEnd(const Finding& finding) {
    return finding.kind == FindingKind::Exception || finding.kind == FindingKind::MissingFinalize ||
           (finding.kind >= FindingKind::MpiError && finding.kind <= FindingKind::ExitCode);
}

/// Many programs print an error message, and then end in the normal way.
Ending announcedEnding(const Implementations& session) {
    constexpr std::size_t kLastLines = 4;
    const auto& lines = session.queries.output().lines();
    for (std::size_t i = lines.size() - std::min(lines.size(), kLastLines); i < lines.size(); ++i) {
        if (const RankId rank = lines[i].rank; rank.value() >= 0 && announcesFailure(lines[i].text)) {
            return {Symptom::Failure,
                    u"Rank %1 prints \"%2\", and exits with code 0."_s.arg(
                        rankText(rank), QString::fromUtf8(lines[i].text).simplified()),
                    session.ranks.live(rank), 0, true};
        }
    }
    return {};
}

} // namespace

bool announcesFailure(const QByteArray& output) {
    // "Error: 1e-5" and "Error: max 0.1" are results, and "Fatal errors: 0" and "Aborting on NaN: off" are no
    // failures.
    static const QRegularExpression kFailure(
        uR"(^[^\w\n]*(?![^\n]*: *(none|no|off|false|no errors?\b[^\n]*)\W*$)()"
        uR"(error ?[:!]+( +[a-z'-]+){3}(?![^\n]*\d\.\d)|fatal errors? *[:=]? *[1-9])"
        uR"(|fatal( error)?( ?[:!-]+ *[a-z'"/]|[^\w\n]*$)|fatal error (in|on|at|from|while)\b))"
        uR"(|(^|[^\w\s]) *aborting(( the)? (run|job|program|execution|simulation|calculation|now))?([^\w\n]*$| due to| because))"_s,
        QRegularExpression::CaseInsensitiveOption | QRegularExpression::MultilineOption);
    return QString::fromLatin1(output).contains(kFailure);
}

Ending Ending::of(const Implementations& session, const std::vector<Finding>& findings) {
    // Ranks abort or exit because of another one, and the launcher then kills the rest.
    const auto order = [](const Ending& one) {
        const RankView view = one.failed.value_or(RankView());
        return std::tuple(one.kind == Symptom::None, !one.failed, !isOwnFault(one.signal),
                          one.signal != SIGKILL, one.kind == Symptom::Killed, !stoppedByFailure(view),
                          view.phase, view.why);
    };
    Ending first;
    for (int rank = 0; rank < session.ranks.rankCount(); ++rank) {
        const RankView view = session.run.liveRank(RankId(rank)).value_or(session.ranks.rank(RankId(rank)));
        const Ending own = endingOfRank(view, session, findings);
        first = order(own) < order(first) ? own : first;
    }
    const auto finding = std::ranges::find_if(findings, [&first](const Finding& one) {
        return first.failed ? one.ranks.contains(first.failed->rank) && describesEnd(one)
                            : one.kind == FindingKind::Deadlock;
    });
    if (finding != findings.end()) {
        first.kind = first.failed ? first.kind : Symptom::Deadlock;
        first.text = finding->text;
    } else if (const RecordingFile* file = session.run.recordingFile(); file != nullptr && !first.failed) {
        const Ending recorded = endingFromOutside(*file, session.ranks);
        first = recorded.kind != Symptom::None ? recorded : first;
    }
    return first.kind != Symptom::None ? first : announcedEnding(session);
}

} // namespace stopline::replay
