#include "app/dap/rank_threads.h"

#include "app/script/text.h"
#include "app/verbs/control/rank_waits.h"
#include "replay/debugger/job/verdicts.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString threadState(const RankView& view) {
    QString state = liveStateText(view);
    if (view.phase != RankPhase::Stopped) {
        return state;
    }
    if (!view.callName.isEmpty() && !state.contains(view.callName)) {
        const bool isPaused = view.why == StopWhy::Paused || view.why == StopWhy::None;
        if (isPaused && view.insideMpi && view.detail.isEmpty() && !view.silent) {
            state = u"paused in "_s + view.callName;
        } else if (view.insideMpi) {
            state = u"%1, in %2"_s.arg(state, view.callName);
        } else {
            state = u"%1, before %2"_s.arg(state, view.callName);
        }
    }
    if (view.location.known()) {
        state += u", "_s + lineText(view.location);
    }
    if (view.thread != 1) {
        state += u", thread %1"_s.arg(view.thread);
    }
    if (view.build != 0) {
        state += u" (past, debug build)"_s;
    } else if (view.past) {
        if (view.verdict && view.verdict->state == Verdict::State::Differs) {
            state += u" (past, differs)"_s;
        } else if (mayDiffer(view)) {
            state += u" (past, may differ)"_s;
        } else {
            state += u" (past)"_s;
        }
    }
    return state;
}

} // namespace

Result<RankId> rankOfThread(Uses<RankApi> session, const QJsonValue& threadId) {
    const int id = threadId.toInt();
    if (id < 1 || id > session.ranks().rankCount()) {
        return failure(
            u"There is no thread %1. The job has %2 ranks, and their threads count from 1."_s.arg(id).arg(
                session.ranks().rankCount()));
    }
    return RankId(id - 1);
}

QVector<RankId> threadRanks(Uses<RankApi> session) {
    return awaitedRanks(session, allRanks(session));
}

QJsonArray threadList(Uses<RankApi, RecordingApi> session) {
    const bool recorded = !session.recording().openedRecording().isEmpty();
    QJsonArray list;
    for (const RankId rank : threadRanks(session)) {
        const QString state = recorded ? u"recorded"_s : threadState(session.ranks().live(rank));
        list << QJsonObject{{u"id"_s, threadIdOf(rank)},
                            {u"name"_s, u"rank %1: %2"_s.arg(rankText(rank), state)}};
    }
    return list;
}

} // namespace stopline::app::dap
