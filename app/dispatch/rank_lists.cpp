#include "app/dispatch/rank_lists.h"

#include "app/script/breakpoint_syntax.h"
#include "app/script/text.h"
#include "gdbmi/base/tasks/task.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QVector<RankId> allRanks(Uses<RankApi> session) {
    QVector<RankId> all;
    for (int rank = 0; rank < session.ranks().rankCount(); ++rank) {
        all << RankId{rank};
    }
    return all;
}

QVector<RankId> focusRanks(Uses<RankApi> session) {
    QVector<RankId> ranks = allRanks(session);
    ranks.removeIf([focus = session.ranks().focus()](RankId rank) { return !focus.contains(rank); });
    return ranks;
}

Result<QVector<RankId>> readRanks(Uses<RankApi, RankGroups> session, const QString& text) {
    if (text.isEmpty()) {
        return focusRanks(session);
    }
    if (text.compare(u"all", Qt::CaseInsensitive) == 0) {
        return allRanks(session);
    }
    const auto ranks = parseRanks(text, session.groups());
    if (!ranks) {
        return failure(u"`%1` is not a set of ranks like 3 or 0-3,7"_s.arg(text));
    }
    for (const RankId rank : *ranks) {
        if (rank.value() >= session.ranks().rankCount()) {
            const int count = session.ranks().rankCount();
            return Error{count == 0 ? ErrorCode::NotNow : ErrorCode::Unavailable,
                         u"there is no rank %1: the job has %2 ranks"_s.arg(rankText(rank)).arg(count)};
        }
    }
    return *ranks;
}

Result<QVector<RankId>> readJobRanks(Uses<RankApi, RankGroups> session, const QString& text) {
    return session.ranks().rankCount() > 0 ? readRanks(session, text)
                                           : Error{ErrorCode::NotNow, u"there is no job"_s};
}

Result<RankId> readRank(Uses<RankApi, RankGroups> session, const QString& text) {
    const auto ranks = readRanks(session, text);
    if (!ranks || ranks.value().size() != 1) {
        return ranks ? failure(u"needs one rank, not `%1`"_s.arg(text)) : ranks.error();
    }
    return ranks.value().first();
}

Result<CallRef> readCall(Uses<RankApi, RankGroups, RecordingApi> session, const QString& rank,
                         const QString& event) {
    const auto of = readRank(session, rank);
    if (!of) {
        return of.error();
    }
    const auto call = session.recording().timeline().callAt(of.value(), EventIndex{event.toULongLong()});
    return call ? Result<CallRef>(*call) : failure(u"rank %1 has no event %2"_s.arg(rank, event));
}

} // namespace stopline::app
