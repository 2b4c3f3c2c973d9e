#include "app/verbs/json_values.h"

#include "app/script/text.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/verdicts.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString phaseName(RankPhase phase) {
    switch (phase) {
    case RankPhase::NotStarted:
        return u"not-started"_s;
    case RankPhase::Starting:
        return u"starting"_s;
    case RankPhase::Running:
        return u"running"_s;
    case RankPhase::Holding:
        return u"holding"_s;
    case RankPhase::Stopped:
        return u"stopped"_s;
    case RankPhase::Exited:
        return u"exited"_s;
    case RankPhase::Failed:
        return u"failed"_s;
    case RankPhase::Lost:
        return u"lost"_s;
    }
    return {};
}

QString verdictState(const Verdict& verdict) {
    switch (verdict.state) {
    case Verdict::State::Exact:
        return u"exact"_s;
    case Verdict::State::Verified:
        return u"verified"_s;
    case Verdict::State::Impossible:
        return u"not verified"_s;
    case Verdict::State::Differs:
        return u"differs"_s;
    case Verdict::State::Pending:
        break;
    }
    return u"not yet verified"_s;
}

} // namespace

QString whyName(StopWhy why) {
    switch (why) {
    case StopWhy::None:
        return u"none"_s;
    case StopWhy::Paused:
        return u"paused"_s;
    case StopWhy::Breakpoint:
        return u"breakpoint"_s;
    case StopWhy::Watchpoint:
        return u"watchpoint"_s;
    case StopWhy::Step:
        return u"step"_s;
    case StopWhy::Signal:
        return u"signal"_s;
    case StopWhy::Stopline:
        return u"stopline"_s;
    case StopWhy::RolledBack:
        return u"rollback"_s;
    case StopWhy::Forwarded:
        return u"forward"_s;
    case StopWhy::Start:
        return u"start"_s;
    case StopWhy::Abort:
        return u"abort"_s;
    case StopWhy::MpiError:
        return u"mpi-error"_s;
    case StopWhy::ExitNoFinalize:
        return u"exit-without-finalize"_s;
    case StopWhy::Departure:
        return u"departure"_s;
    }
    return {};
}

QJsonValue toJson(RankId rank) {
    if (rank.value() < 0) {
        return {};
    }
    const QString name = rankText(rank);
    return name.contains(u':') ? QJsonValue(name) : QJsonValue(rank.value());
}

QJsonValue toJson(EventIndex event) {
    return qint64(event.value());
}

QJsonArray toJson(const QVector<RankId>& ranks) {
    QJsonArray list;
    for (const RankId rank : ranks) {
        list << toJson(rank);
    }
    return list;
}

QJsonObject toJson(const SourceLocation& location) {
    QJsonObject object;
    if (location.known()) {
        object = {{u"file"_s, location.file}, {u"line"_s, location.line}};
    }
    if (!location.function.isEmpty()) {
        object.insert(u"function", location.function);
    }
    if (location.approximate) {
        object.insert(u"approximate", true);
    }
    if (!location.otherLines.empty()) {
        QJsonArray lines;
        std::ranges::copy(location.otherLines, std::back_inserter(lines));
        object.insert(u"otherLines", lines);
    }
    if (!location.module.isEmpty()) {
        object.insert(u"module", location.module);
    }
    return object;
}

QJsonObject toJson(const mi::Frame& frame, bool internal) {
    const SourceLocation location{frame.fullName.isEmpty() ? frame.file : frame.fullName, frame.line,
                                  frame.function, frame.from};
    return {{u"level"_s, FrameId(frame).number()},
            {u"address"_s, u"0x%1"_s.arg(frame.address, 0, 16)},
            {u"internal"_s, internal},
            {u"location"_s, toJson(location)}};
}

QJsonArray toJson(const QVector<mi::Frame>& stack) {
    const LibraryFrames isLibrary(stack);
    QJsonArray list;
    for (const mi::Frame& frame : stack) {
        list << toJson(frame, isLibrary(frame));
    }
    return list;
}

QJsonArray toJson(const QVector<AnswerGroup>& groups) {
    QJsonArray list;
    for (const AnswerGroup& group : groups) {
        QJsonObject object{{u"ranks"_s, toJson(group.ranks)},
                           {group.failed ? u"error"_s : u"value"_s, group.text}};
        if (!group.failed && !group.mark().isEmpty()) {
            object.insert(u"mark", group.mark());
        }
        if (!group.doubts.isEmpty()) {
            object.insert(u"doubt", group.doubt());
        }
        list << object;
    }
    return list;
}

QJsonValue callJson(Uses<RecordingApi> session, MaybeCall call) {
    const Timeline& timeline = session.recording().timeline();
    if (!call || !hasCall(timeline, *call)) {
        return {};
    }
    return QJsonObject{{u"rank"_s, toJson(call->rank)},
                       {u"event"_s, toJson(timeline.call(*call).begin)},
                       {u"function"_s, functionText(timeline, *call)},
                       {u"location"_s, toJson(session.recording().sourceOf(*call))}};
}

QString sideName(const Timeline& timeline, RankId rank, const Place& place) {
    const bool recorded = rank.value() < timeline.rankCount() && place.event <= timeline.lastEvent(rank);
    const bool begin = recorded && place.event.value() > 0 && timeline.isBegin(rank, place.event);
    if (!begin) {
        return u"after"_s;
    }
    return place.inside ? u"inside"_s : u"before"_s;
}

QJsonObject placeJson(const Timeline& timeline, RankId rank, const Place& place) {
    return {{u"rank"_s, toJson(rank)},
            {u"event"_s, toJson(place.event)},
            {u"side"_s, sideName(timeline, rank, place)}};
}

QJsonArray cutJson(const Timeline& timeline, const Cut& cut) {
    QJsonArray list;
    for (std::size_t rank = 0; rank < cut.size(); ++rank) {
        list << placeJson(timeline, RankId(int(rank)), cut[rank]);
    }
    return list;
}

QJsonObject toJson(const verify::Verdict& verdict) {
    QJsonArray variables;
    for (const verify::Variable& variable : verdict.variables) {
        QJsonObject entry;
        for (const auto& [key, text] :
             {std::pair(u"name"_s, variable.name), std::pair(u"function"_s, variable.function),
              std::pair(u"live"_s, variable.live), std::pair(u"replayed"_s, variable.replayed)}) {
            if (!text.empty()) {
                entry.insert(key, QString::fromStdString(text));
            }
        }
        variables << entry;
    }
    return {{u"state"_s, verdictState(verdict)},
            {u"text"_s, verdictText(verdict)},
            {u"comparedBytes"_s, qint64(verdict.comparedBytes)},
            {u"variables"_s, variables}};
}

QJsonObject rankJson(const Timeline& timeline, const RankView& view) {
    QJsonObject object = view.untraced ? QJsonObject{{u"rank"_s, toJson(view.rank)}}
                                       : placeJson(timeline, view.rank, view.place);
    object.insert(u"state", phaseName(view.phase));
    object.insert(u"past", view.past);
    if (isBetweenTries(timeline, view)) {
        object.insert(u"betweenTries", true);
    }
    if (view.phase == RankPhase::Stopped) {
        object.insert(u"reason", whyName(view.why));
    }
    if (view.phase == RankPhase::Stopped || (view.phase == RankPhase::Running && view.insideMpi)) {
        object.insert(u"location", toJson(view.location));
    }
    if (view.phase == RankPhase::Exited && view.exitSignal != 0) {
        object.insert(u"signal", view.exitSignal);
    } else if (view.phase == RankPhase::Exited && view.exitCode >= 0) {
        object.insert(u"exitCode", view.exitCode);
    }
    if (view.build != 0) {
        object.insert(u"debugBuild", true);
    }
    if (view.verdict) {
        object.insert(u"verification", toJson(*view.verdict));
    }
    if (view.pid > 0) {
        object.insert(u"pid", view.pid);
    }
    for (const auto& [key, text] :
         {std::pair(u"call"_s, view.callName), std::pair(u"detail"_s, view.detail),
          std::pair(u"host"_s, view.host), std::pair(u"difference"_s, differenceText(view))}) {
        if (!text.isEmpty()) {
            object.insert(key, text);
        }
    }
    return object;
}

} // namespace stopline::app
