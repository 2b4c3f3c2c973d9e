#include "app/verbs/state/rank_report.h"

#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString lineAndFunction(const SourceLocation& location, bool fullPath) {
    const QString text = locationText(location, fullPath);
    return location.function.isEmpty() ? text : text + u' ' + replay::functionLabel(location.function);
}

/// "running  after 12 MPI_Send", "waiting in MPI  inside 17 MPI_Allreduce  rows.c:36 deal_rows"
QString runningText(const Context& c, const RankView& view) {
    if (view.place.event.value() == 0) {
        return liveStateText(view);
    }
    QString text = fullStateText(view) + u"  "_s + placeText(c.session.recording().timeline(), view);
    if (view.insideMpi && view.location.known()) {
        text += u"  "_s + lineAndFunction(view.location, c.options().verbose);
    }
    return text;
}

/// The line of the last recorded call of a rank that has not reached MPI_Finalize.
QString lastCallText(const Context& c, const RankView& view) {
    const Timeline& timeline = c.session.recording().timeline();
    const auto call = timeline.callAt(view.rank, view.place.event);
    if (!call || timeline.details(view.rank, timeline.call(*call).beginDetails).function ==
                     trace::FunctionId::Finalize) {
        return {};
    }
    const SourceLocation location = c.session.recording().sourceOf(*call);
    return locationText(location).isEmpty() ? QString()
                                            : u"  "_s + lineAndFunction(location, c.options().verbose);
}

QString rankStateText(const Context& c, RankId rank) {
    const RankView view = shownView(c.session, rank);
    QString text = view.phase == RankPhase::Running ? runningText(c, view) : fullStateText(view);
    if (view.phase != RankPhase::Running && view.phase != RankPhase::NotStarted) {
        text += u"  "_s + placeText(c.session.recording().timeline(), view);
    }
    if (view.location.known() && view.phase == RankPhase::Stopped) {
        text += u"  "_s + whereText(c, rank);
    } else if (!c.session.recording().openedRecording().isEmpty() && view.phase == RankPhase::Exited) {
        text += lastCallText(c, view);
    }
    if (!view.host.isEmpty()) {
        text += u"  on "_s + view.host;
    }
    if (view.build != 0) {
        text += u"  (debug build)"_s;
    }
    if (!view.difference.isEmpty()) {
        text += u"  (%1)"_s.arg(differenceText(view));
    }
    if (c.options().verbose && view.pid > 0) {
        text += u"  pid %1 gdb %2"_s.arg(view.pid).arg(view.gdbPid);
    }
    return text;
}

} // namespace

Task<> lookAtRunning(Context& c, QVector<RankId> ranks) {
    if (!c.session.control().operation().isEmpty()) {
        co_return Unit{}; // the operation reads the traces, and nobody else may
    }
    const auto runs = [&c](RankId rank) { return c.session.ranks().brief(rank).phase == RankPhase::Running; };
    std::set<RankId> asked;
    const QObject receiver;
    QObject::connect(c.session.events(), &SessionEvents::rankChanged, &receiver,
                     [&asked](RankId rank) { asked.erase(rank); });
    for (const RankId rank : std::as_const(ranks)) {
        if (runs(rank)) {
            asked.insert(rank);
            c.session.ranks().lookAt(rank);
        }
    }
    co_await c.untilAtMost([&] { return std::ranges::none_of(asked, runs); }, std::chrono::seconds(2));
    co_return Unit{};
}

RankView shownView(Uses<RankApi, ControlApi> session, RankId rank) {
    return session.control().operation().isEmpty() ? session.ranks().rank(rank) : session.ranks().live(rank);
}

QString whereText(const Context& c, RankId rank) {
    const RankView view = shownView(c.session, rank);
    if (view.phase == RankPhase::Running) {
        return runningText(c, view);
    }
    if (!view.location.known()) {
        return view.phase == RankPhase::Stopped ? u"unknown line"_s : stateText(view);
    }
    return lineAndFunction(view.location, c.options().verbose);
}

void listRanks(Context& c, const QVector<RankId>& ranks) {
    QJsonArray& list = c.reply.list(u"ranks") = QJsonArray();
    for (const RankId rank : ranks) {
        list << rankJson(c.session.recording().timeline(), shownView(c.session, rank));
    }
}

Task<> listAllRanksInTurns(Context& c) {
    constexpr int kRanksAtOnce = 2048;
    QJsonArray list;
    for (int rank = 0; rank < c.session.ranks().rankCount(); ++rank) {
        list << rankJson(c.session.recording().timeline(), shownView(c.session, RankId(rank)));
        if (rank % kRanksAtOnce == kRanksAtOnce - 1) {
            co_await c.sleep(std::chrono::milliseconds(1));
        }
    }
    c.reply.list(u"ranks") = list;
    co_return Unit{};
}

Task<> reportAllRanks(Context& c) {
    co_await lookAtRunning(c, allRanks(c.session));
    for (const RankId rank : allRanks(c.session)) {
        c.print(rank, rankStateText(c, rank));
    }
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

} // namespace stopline::app
