// `expect` and its conditions.
#include "app/dispatch/argument_errors.h"
#include "app/dispatch/invocation.h"
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Why a condition does not hold. It is a value, because `not` and `within` go on after it.
struct Objection {
    Objection(Error why, bool differs = false) : error(std::move(why)), isDifference(differs) {}

    Error error;
    bool isDifference; ///< otherwise the condition could not be tested, and `not` fails too
};
using Mismatch = std::optional<Objection>;

Objection differsOn(const QString& rank, const QString& actual) {
    return {failure(u"is %1 on rank %2"_s.arg(actual, rank)), true};
}

/// `expect` has five forms, so an error gives only the one that was meant. `words` is the condition.
ScriptLine lineOfCondition(const QStringList& words, QStringView usage) {
    ScriptLine line;
    line.command = std::make_shared<const Command>(Command{.usage = usage, .help = {}});
    line.words = words;
    return line;
}

Mismatch compareWhere(const Context& c, const QVector<RankId>& ranks, const QStringList& words) {
    const ScriptLine line = lineOfCondition(words, u"expect where RANKS FILE:LINE");
    if (const Status form = requireForm(line, 1, u"RANKS FILE:LINE"); !form) {
        return form.error();
    }
    for (const RankId rank : ranks) {
        SourceLocation location = c.session.ranks().rank(rank).location;
        location.otherLines.clear();
        if (locationText(location) != words.at(2) && locationText(location, true) != words.at(2)) {
            return differsOn(rankText(rank), whereText(c, rank));
        }
    }
    return std::nullopt;
}

Mismatch comparePlace(const Context& c, const QVector<RankId>& ranks, const QStringList& words) {
    const QString side = words.value(2);
    // A rank with a process and without an event matches both of these.
    const bool beforeInit = side == u"before" && words.value(3) == u"MPI_Init";
    const bool notStarted = side == u"not" && words.value(3) == u"started";
    bool isNumber = false;
    const quint64 event = words.value(3).toULongLong(&isNumber);
    const ScriptLine line = lineOfCondition(
        words, u"expect place RANKS before|after|inside EVENT, or: before MPI_Init, not started");
    if (const Status form =
            requireForm(line, 1, notStarted ? u"RANKS not started" : u"RANKS before|after|inside EVENT");
        !form) {
        return form.error();
    }
    if (!notStarted && !beforeInit && !isNumber) {
        return wrongArgument(line, u"EVENT", u"a number", words.at(3));
    }
    const Timeline& timeline = c.session.recording().timeline();
    for (const RankId rank : ranks) {
        const RankView view = shownView(c.session, rank);
        const bool same = view.place.event.value() == event &&
                          (notStarted || (beforeInit ? view.phase != RankPhase::NotStarted
                                                     : sideName(timeline, rank, view.place) == side));
        if (!same) {
            return differsOn(rankText(rank), placeText(timeline, view));
        }
    }
    return std::nullopt;
}

Mismatch compareState(const Context& c, const QVector<RankId>& ranks, const QStringList& words) {
    if (words.size() < 3) {
        return requireForm(lineOfCondition(words, u"expect state RANKS WORDS"), 1, u"RANKS WORDS").error();
    }
    const QString wanted = words.mid(2).join(u' ');
    for (const RankId rank : ranks) {
        const RankView view = shownView(c.session, rank);
        const bool isPaused = view.phase == RankPhase::Stopped && view.why == StopWhy::Paused;
        if (const QString state = fullStateText(view);
            !state.contains(wanted) && !(isPaused && wanted == u"stopped")) {
            return differsOn(rankText(rank), state);
        }
    }
    return std::nullopt;
}

/// A test must not change the job, least of all each time that `within` repeats it.
Mismatch findAssignment(const Context& c, const ScriptLine& line) {
    static const QRegularExpression kPrint(uR"(^p(rint)?\b)"_s);
    const bool prints = line.name == u"print" || (line.name == u"console" && line.rest.contains(kPrint));
    if (prints && !line.rest.startsWith(u"--block ") && selectedLanguage(c.session).assigns(line.rest)) {
        return refusedAssignment(line.rest);
    }
    return std::nullopt;
}

Task<Mismatch> compareValue(Context& c, QString condition) {
    const qsizetype equals = condition.lastIndexOf(u" = ");
    if (equals < 0) {
        const ScriptLine line = lineOfCondition({}, u"expect print EXPRESSION [rank RANKS] = VALUE");
        co_return Mismatch(missingArgument(line, u"` = VALUE`"));
    }
    ScriptLine print = c.dispatcher.line(u"print"_s, condition.left(equals).mid(6));
    print.within = c.line.within;
    if (const Mismatch assignment = findAssignment(c, print)) {
        co_return assignment;
    }
    const Reply reply = co_await performNested(c, print);
    if (reply.error) {
        co_return Mismatch(reply.error);
    }
    const QJsonArray values = reply.data().value(u"values").toArray();
    for (const QJsonValue entry : values) {
        if (const QString value = c.tidy(entry[u"value"].toString());
            value != condition.mid(equals + 3).trimmed()) {
            co_return Mismatch(differsOn(entry[u"rank"].toVariant().toString(), value));
        }
    }
    co_return values.isEmpty() ? Mismatch(failure(u"there are no ranks"_s)) : Mismatch();
}

Task<Mismatch> compareOutput(Context& c, QString command, QString wanted) {
    const Result<ScriptLine> line = c.dispatcher.parse(command);
    if (!line) {
        co_return Mismatch(line.error());
    }
    if (const Mismatch assignment = findAssignment(c, line.value())) {
        co_return assignment;
    }
    const Reply reply = co_await performNested(c, line.value());
    c.reply.exitCode = reply.exitCode;
    if (reply.error || reply.exitCode) {
        co_return Mismatch(reply.error);
    }
    if (wanted.size() >= 2 && wanted.startsWith(u'"') && wanted.endsWith(u'"')) {
        wanted = wanted.mid(1, wanted.size() - 2);
    }
    if (!reply.text.filter(wanted).isEmpty()) {
        co_return Mismatch();
    }
    const QString output = reply.text.isEmpty() ? u"empty"_s : reply.text.join(u'\n');
    co_return Mismatch(Objection(failure(u"is without it: "_s + output), true));
}

using RankComparison = Mismatch (*)(const Context&, const QVector<RankId>&, const QStringList&);

RankComparison comparisonOfSubject(const QString& subject) {
    if (subject == u"where") {
        return compareWhere;
    }
    if (subject == u"place") {
        return comparePlace;
    }
    if (subject == u"state") {
        return compareState;
    }
    return nullptr;
}

Task<Mismatch> compareOnce(Context& c, QString condition) {
    const QString separator = u" contains "_s;
    if (const qsizetype at = condition.indexOf(separator); at > 0) {
        const Mismatch found =
            co_await compareOutput(c, condition.left(at), condition.mid(at + separator.size()).trimmed());
        co_return found;
    }
    const QStringList words = splitWords(condition);
    const QString subject = words.value(0);
    if (subject == u"print") {
        const Mismatch found = co_await compareValue(c, condition);
        co_return found;
    }
    const auto compare = comparisonOfSubject(subject);
    if (compare == nullptr) {
        co_return Mismatch(failure(u"expect where, place, state, print, or VERB … contains TEXT"_s));
    }
    const auto ranks = readRanks(c.session, words.value(1));
    if (!ranks) {
        co_return Mismatch(ranks.error());
    }
    co_await lookAtRunning(c, ranks.value());
    co_return compare(c, ranks.value(), words);
}

Task<> expectVerb(Context& c) {
    const bool negated = c.line.rest.startsWith(u"not ");
    const QString condition = negated ? c.line.rest.mid(4).trimmed() : c.line.rest;
    const QDeadlineTimer deadline(c.line.within.value_or(std::chrono::milliseconds(0)));
    for (;;) {
        Mismatch mismatch = co_await compareOnce(c, condition);
        if (negated && !mismatch) {
            mismatch = failure(u"it is so"_s);
        } else if (negated && mismatch->isDifference) {
            mismatch.reset();
        }
        if (!mismatch) {
            co_return Unit{};
        }
        if (deadline.hasExpired()) {
            co_return mismatch->error;
        }
        co_await c.sleep(std::chrono::milliseconds(50));
    }
}

} // namespace

void addExpectVerbs(Registry& registry) {
    registry.add({.usage =
                      u"expect [not] where RANK FILE:LINE\n"
                      "  expect [not] place RANK before|after|inside N (or: before MPI_Init, not started)\n"
                      "  expect [not] state RANK WORDS\n"
                      "  expect [not] print EXPRESSION [rank RANKS] = VALUE\n"
                      "  expect [not] VERB … contains TEXT",
                  .help = u"fail unless the condition holds; `within` waits for it",
                  .example = u"expect print n rank 0 = 16",
                  .arguments = {arg::required(arg::Verb, u"not|place|state"), arg::words(arg::Expression),
                                arg::clause(u"rank", arg::Ranks)},
                  .spelling = Spelling::Condition,
                  .waits = true,
                  .handler = expectVerb});
}

} // namespace stopline::app
