#include "app/serve/run_state.h"

#include "app/script/text.h"
#include "app/verbs/state/rank_report.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/session/inspect/rank_values.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString placeOfRank(UsesAll session, RankId rank) {
    const RankView view = shownView(session, rank);
    QString text = fullStateText(view);
    if (view.phase != RankPhase::Stopped) {
        return text;
    }
    if (view.location.known()) {
        text += u"  %1 %2"_s.arg(locationText(view.location), functionLabel(view.location.function));
    }
    if (view.past) {
        text += u"  (in the past, at event %1)"_s.arg(view.place.event.value());
    }
    const auto frame = session.inspector().selectedFrame(rank);
    if (frame && FrameId(*frame).number() != view.userFrame) {
        text += u"  (selected frame: %1)"_s.arg(functionLabel(frame->function));
    }
    return text;
}

QJsonObject trustOfRank(const RankView& view) {
    const auto trust = [&view](const QString& state, const QString& reason) {
        return QJsonObject{{u"state"_s, state}, {u"reason"_s, reason}, {u"rank"_s, view.rank.value()}};
    };
    if (mayDiffer(view)) {
        return trust(u"different"_s,
                     view.difference.isEmpty() ? verdictText(*view.verdict) : differenceText(view));
    }
    const bool isVerified = view.verdict && view.verdict->state <= Verdict::State::Verified;
    return view.past && !isVerified ? QJsonObject{{u"state"_s, u"unchecked"_s}} : QJsonObject();
}

} // namespace

RecordingUse::RecordingUse(const Dispatcher& dispatcher) {
    const UsesAll session = dispatcher.session();
    connect(session.events(), &SessionEvents::timelineReplaced, this, [this, session] {
        if (!session.recording().openedRecording().isEmpty()) {
            firstLaunch = session.job().launches() + 1;
        }
    });
}

QString placesOfRanks(UsesAll session) {
    constexpr qsizetype kMostGroups = 8;
    QVector<RankAnswer> places;
    for (const RankId rank : allRanks(session)) {
        places.append({rank, placeOfRank(session, rank)});
    }
    QVector<AnswerGroup> groups = groupAnswers(places);
    std::ranges::stable_sort(groups, {}, [](const AnswerGroup& group) { return group.ranks.size(); });
    QStringList lines = answerLines(groups.mid(0, kMostGroups));
    if (groups.size() > kMostGroups) {
        lines << u"and %1 more places; the verb `ranks` lists all"_s.arg(groups.size() - kMostGroups);
    }
    return lines.isEmpty() ? u"no job"_s : lines.join(u'\n');
}

bool holdsLiveJob(Dispatcher& dispatcher) {
    const UsesAll session = dispatcher.session();
    const RankApi& ranks = session.ranks();
    if (!ranks.jobExists() || ranks.retired() || ranks.external() == RankTable::External::Cores) {
        return false;
    }
    const std::optional<std::uint32_t> first = dispatcher.state<RecordingUse>().firstLaunch;
    const bool replaysFile =
        first && (first == session.job().launches() || session.executions().comparison().again);
    return !replaysFile || !ranks.allStopped();
}

QJsonObject trustOfReply(Dispatcher& dispatcher, const Reply& reply, bool searched) {
    if (const QJsonValue own = reply.data().value(u"trust"); own.isObject()) {
        return own.toObject();
    }
    const UsesAll session = dispatcher.session();
    const ReplayComparison execution = session.executions().comparison();
    if (execution.again && !execution.equal) {
        return {{u"state"_s, u"different"_s}, {u"reason"_s, u"the job has departed from its recording"_s}};
    }
    const bool replayed = searched || execution.again || dispatcher.state<RecordingUse>().firstLaunch;
    QJsonObject trust{{u"state"_s, replayed ? u"unchecked"_s : u"verified"_s}};
    for (const RankId rank : allRanks(session)) {
        trust = worseTrust(trust, trustOfRank(session.ranks().rank(rank)));
    }
    return trust;
}

QJsonObject worseTrust(const QJsonObject& one, const QJsonObject& other) {
    static const QStringList order{u"verified"_s, u"unchecked"_s, u"incomplete"_s, u"different"_s};
    return order.indexOf(other[u"state"].toString()) > order.indexOf(one[u"state"].toString()) ? other : one;
}

RunEvent closingEvent(Dispatcher& dispatcher, RunEvent::Kind kind, int code, const QJsonObject& trust) {
    const UsesAll session = dispatcher.session();
    const bool isPartial = kind == RunEvent::Kind::Pending;
    return {kind, placesOfRanks(session), code,
            trust.isEmpty() ? trustOfReply(dispatcher, {}, isPartial) : trust,
            focusText(session.ranks().focus())};
}

} // namespace stopline::app
