// The command under way, and the commands and stops before it.
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/debugger/session/api/past_values_api.h"
#include "replay/debugger/session/api/scan_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Error nothingUnderWay() {
    return failure(u"nothing is under way"_s);
}

bool onlyScans(const Context& c) {
    return !c.session.pastValues().scans().progress().isEmpty() && c.session.control().operation().isEmpty();
}

QString whyNotCancel(const Context& c) {
    return !onlyScans(c) && c.session.control().operation().isEmpty() && !c.tracker().operationPending()
               ? nothingUnderWay().text
               : QString();
}

/// Completes when the operation has ended and no rank runs, so that the next verb can be used.
Task<> cancelVerb(Context& c) {
    const UsesAll session = c.session;
    if (onlyScans(c)) {
        session.control().cancel();
        co_await c.until([&] { return !onlyScans(c); });
        co_await reportAllRanks(c);
        co_return Unit{};
    }
    // A new operation first asks where the ranks are, and shows as under way only after that.
    co_await c.untilAtMost(
        [&] { return !session.control().operation().isEmpty() || !c.tracker().operationPending(); },
        c.limit());
    if (session.control().operation().isEmpty()) {
        co_return nothingUnderWay();
    }
    const OperationWatch operation(c);
    const bool explains = session.explainer().explaining(); // it has no operation between two searches
    session.control().cancel();
    co_await c.until([&] {
        return (explains ? !session.explainer().explaining() : operation.finished()) &&
               session.control().operation().isEmpty();
    });
    co_await c.until([&] { return !session.origin().reading(); }); // completes the last link
    // Ranks that had not started yet are stopped as they come.
    const QVector<RankId> all = allRanks(session);
    const auto atRest = [session](RankId rank) {
        const RankPhase phase = session.ranks().rank(rank).phase;
        return phase != RankPhase::NotStarted && phase != RankPhase::Starting && phase != RankPhase::Running;
    };
    co_await c.until([&] { return !session.ranks().jobExists() || std::ranges::all_of(all, atRest); });
    co_await reportAllRanks(c);
    co_return Unit{};
}

QString cutText(const Timeline& timeline, const Cut& cut, bool started) {
    QStringList parts;
    for (std::size_t i = 0; i < cut.size(); ++i) {
        const RankId rank{int(i)};
        parts << u"[%1] %2"_s.arg(rankText(rank),
                                  started ? placeText(timeline, rank, cut[i]) : u"not started"_s);
    }
    return parts.join(u"  "_s);
}

/// Whether there was a job when a command was given. Without events, there was one only if the previous
/// command had left it before MPI_Init.
bool hadJob(const HistoryEntry& entry, const HistoryEntry* previous) {
    switch (entry.verb) {
    case Verb::Run:
    case Verb::Restart:
        return false;
    case Verb::Go:
    case Verb::Replay:
    case Verb::Rollback:
    case Verb::Forward:
        return std::ranges::any_of(entry.before,
                                   [](const Place& place) { return place.event.value() > 0; }) ||
               (previous != nullptr && previous->after == entry.before);
    default:
        return true;
    }
}

Task<> historyVerb(Context& c) {
    const Timeline& timeline = c.session.recording().timeline();
    const QVector<HistoryEntry> entries = c.session.history().entries();
    QJsonArray& list = c.reply.list(u"commands");
    const HistoryEntry* previous = nullptr;
    for (const HistoryEntry& entry : entries) {
        const qint64 number = list.size() + 1;
        const QString text = u"%1 %2 %3"_s.arg(number).arg(verbName(entry.verb), focusText(entry.focus));
        c.print(entry.note.isEmpty() ? text : text + u"  "_s + entry.note);
        c.print(u"  before  "_s + cutText(timeline, entry.before, hadJob(entry, previous)));
        c.print(u"  after   "_s + cutText(timeline, entry.after, true));
        list << QJsonObject{{u"number"_s, number},
                            {u"command"_s, verbName(entry.verb)},
                            {u"focus"_s, focusText(entry.focus)},
                            {u"note"_s, entry.note},
                            {u"before"_s, cutJson(timeline, entry.before)},
                            {u"after"_s, cutJson(timeline, entry.after)}};
        previous = &entry;
    }
    if (const auto redo = c.session.history().nextRedo()) {
        c.print(u"redo would %1 %2"_s.arg(verbName(redo->verb), focusText(redo->focus)));
        c.reply.set(u"redo", verbName(redo->verb));
    }
    co_return Unit{};
}

Task<> stopsVerb(Context& c) {
    const Timeline& timeline = c.session.recording().timeline();
    QJsonArray& list = c.reply.list(u"stops");
    for (const StopSummary& stop : c.session.history().stops()) {
        c.print(u"stop %1"_s.arg(stop.number));
        QJsonArray places;
        for (int i = 0; i < stop.why.size() && std::size_t(i) < stop.places.size(); ++i) {
            const RankView view{.rank = RankId(i),
                                .phase = RankPhase::Stopped,
                                .why = stop.why[i],
                                .detail = {},
                                .place = stop.places[std::size_t(i)],
                                .callName = {},
                                .location = {}};
            if (view.why != StopWhy::None) {
                c.print(u"  [%1] %2  %3"_s.arg(rankText(view.rank), stateText(view),
                                               placeText(timeline, view.rank, view.place)));
                QJsonObject place = placeJson(timeline, view.rank, view.place);
                place.insert(u"reason", whyName(view.why));
                places << place;
            }
        }
        list << QJsonObject{{u"number"_s, stop.number}, {u"places"_s, places}};
    }
    co_return Unit{};
}

} // namespace

void addHistoryVerbs(Registry& registry) {
    registry.add({.usage = u"cancel",
                  .help = u"cancel the current operation and print the ranks' places; waits",
                  .example = u"cancel",
                  .waits = true,
                  .whyNot = whyNotCancel,
                  .handler = cancelVerb});
    registry.add({.usage = u"history",
                  .help = u"the commands that can be undone",
                  .example = u"history",
                  .handler = historyVerb});
    registry.add({.usage = u"stops",
                  .help = u"the stops so far, with every rank's place",
                  .example = u"stops",
                  .handler = stopsVerb});
}

} // namespace stopline::app
