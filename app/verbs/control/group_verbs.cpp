// Named groups of ranks.
#include "app/dispatch/argument_errors.h"
#include "app/script/breakpoint_syntax.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

void printGroup(Context& c, const QString& name, const QVector<RankId>& ranks) {
    c.print(u"%1: %2"_s.arg(name, ranksText(ranks)));
    c.reply.list(u"groups") << QJsonObject{{u"name"_s, name}, {u"ranks"_s, toJson(ranks)}};
}

Task<QVector<RankId>> groupMembers(Context& c) {
    const QString how = c.line.words.at(1);
    const QString what = c.line.words.mid(2).join(u' ');
    if (what.isEmpty() && (how == u"comm" || how == u"in") && !parseRanks(how, c.session.groups())) {
        co_return missingArgument(c.line, u"the value of `%1`"_s.arg(how));
    }
    if (what.isEmpty()) {
        const auto unchecked = parseRanks(how, c.session.groups());
        if (c.session.ranks().rankCount() == 0 && unchecked) {
            co_return *unchecked;
        }
        co_return readRanks(c.session, how);
    }
    if (how == u"in") {
        const QVector<ThreadStack> stacks = co_await askStacks(c, u"all"_s, Threads::SelectedForMerging);
        co_return ranksIn(mergeStacks(stacks), what);
    }
    bool ok = false;
    const CommIndex comm(what.toUInt(&ok));
    if (how != u"comm") {
        co_return strayWords(c.line, 2);
    }
    if (!ok) {
        co_return wrongArgument(c.line, u"N", u"the number of a communicator", what);
    }
    co_return communicatorRanks(c.session.recording().timeline(), c.session.ranks().shownRank(), comm);
}

Task<> groupVerb(Context& c) {
    const QVector<RankId> members = co_await groupMembers(c);
    co_await c.session.groups().define(c.line.words.first(), members);
    printGroup(c, c.line.words.first(), members);
    co_return Unit{};
}

Task<> groupsVerb(Context& c) {
    c.reply.list(u"groups");
    for (const auto& [name, ranks] : c.session.groups().all().asKeyValueRange()) {
        printGroup(c, name, ranks);
    }
    co_return Unit{};
}

Task<> ungroupVerb(Context& c) {
    if (!c.session.groups().remove(c.line.rest)) {
        co_return failure(u"there is no group "_s + c.line.rest);
    }
    co_return Unit{};
}

} // namespace

void addGroupVerbs(Registry& registry) {
    registry.add(
        {.usage = u"group NAME RANKS|comm N|in FUNCTION|in FILE:LINE",
         .help = u"name a list of ranks, a communicator of the shown rank, or the ranks below a stack node",
         .example = u"group workers 1-7",
         .arguments = {arg::required(arg::Word), arg::words(arg::Ranks, u"comm|in"),
                       arg::clause(u"in", arg::Location)},
         .waits = true,
         .handler = groupVerb});
    registry.add(
        {.usage = u"groups", .help = u"list the groups", .example = u"groups", .handler = groupsVerb});
    registry.add({.usage = u"ungroup NAME",
                  .help = u"remove a group",
                  .example = u"ungroup workers",
                  .arguments = {arg::required(arg::Ranks)},
                  .handler = ungroupVerb});
}

} // namespace stopline::app
