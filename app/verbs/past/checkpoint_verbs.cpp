// Checkpoints and the data log.
#include "app/dispatch/argument_errors.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> presentVerb(Context& c) {
    return performMove(c, [&c] { c.session.travel().present(); });
}

Task<> refreshCheckpoints(Context& c) {
    return c.complete(c.session.checkpoints().refresh());
}

Task<> checkpointsVerb(Context& c) {
    co_await refreshCheckpoints(c);
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    QJsonArray& list = c.reply.list(u"ranks");
    for (const RankId rank : ranks) {
        c.print(rank, c.session.checkpoints().summary(rank));
        QJsonArray events;
        for (const EventIndex event : c.session.checkpoints().checkpointEvents(rank)) {
            events << toJson(event);
        }
        list << QJsonObject{
            {u"rank"_s, toJson(rank)}, {u"past"_s, c.session.ranks().rank(rank).past}, {u"events"_s, events}};
    }
    co_return Unit{};
}

QString whyNotDomino(const Context& c) {
    return !c.session.checkpoints().domino() || jobIsGone(c.session)
               ? u"needs a job that runs with --data=domino"_s
               : QString();
}

Task<> dominoVerb(Context& c) {
    const CheckpointApi& keeper = c.session.checkpoints();
    if (!c.line.words.isEmpty()) {
        co_await requireForm(c.line, 0, u"RANK EVENT");
        const CallRef call = co_await readCall(c.session, c.line.words.first(), c.line.words.value(1));
        c.reply.text << keeper.dependenceSet(call.rank, EventIndex(c.line.words.at(1).toULongLong()));
        co_return Unit{};
    }
    const DominoShare::Counts kept = keeper.domino()->kept;
    const DominoShare::Counts all = keeper.domino()->received;
    c.print(u"kept %1 of %2 messages (%3 of %4)"_s.arg(kept.messages)
                .arg(all.messages)
                .arg(bytesText(kept.bytes), bytesText(all.bytes)));
    const auto counts = [](const DominoShare::Counts& of) {
        return QJsonObject{{u"messages"_s, qint64(of.messages)}, {u"bytes"_s, qint64(of.bytes)}};
    };
    c.reply.set(u"kept", counts(kept));
    c.reply.set(u"received", counts(all));
    co_return Unit{};
}

} // namespace

void addCheckpointVerbs(Registry& registry) {
    registry.add({.usage = u"present",
                  .help = u"return from the past to the live job; waits",
                  .example = u"present",
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::Present>,
                  .handler = presentVerb});
    registry.add({.usage = u"checkpoints [RANKS]",
                  .help = u"the checkpoints and the data log of each rank, and whether it is in the past",
                  .example = u"checkpoints 0",
                  .arguments = {arg::optional(arg::Ranks)},
                  .waits = true,
                  .handler = checkpointsVerb});
    registry.add({.usage = u"domino [RANK EVENT]",
                  .help = u"with --data=domino: the share of messages kept, or the dependence set of the "
                          u"interval with this event",
                  .example = u"domino 1 40",
                  .arguments = {arg::optional(arg::Ranks), arg::optional(arg::Word)},
                  .waits = true,
                  .prepare = refreshCheckpoints,
                  .whyNot = whyNotDomino,
                  .handler = dominoVerb});
}

} // namespace stopline::app
