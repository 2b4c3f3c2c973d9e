// The values of an expression at the past visits of a line.
#include "app/dispatch/argument_errors.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/over_time/over_time_verbs.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/questions/visit_statistics.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/visit_values.h"

#include <QRegularExpression>
#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Returns true for an expression without `at`, which is searched over time.
bool lacksLine(const QuestionLine& line) {
    // A place without its `at` is a mistake in the form with a line.
    static const QRegularExpression clause(uR"((^|\s)at(\s+\w|\s+\S+:|$)|\w\s+[\w./-]+\.\w+:\d+$)"_s);
    return !line.subject.isEmpty() && !line.wantsSummary && !line.subject.contains(clause);
}

/// Tells why ValuesLine::parse() has refused the subject. `first` names the verb's first argument.
Error faultOfValuesLine(const ScriptLine& line, const QString& subject, QStringView first) {
    static const QRegularExpression kPlace(uR"((?:^|\s)at\s+(\S.*?)(?:\s+if\s.+)?$)"_s);
    const QRegularExpressionMatch place = kPlace.match(subject);
    if (subject.isEmpty() || place.capturedStart() == 0) {
        return missingArgument(line, first);
    }
    if (!place.hasMatch()) {
        return missingArgument(line, u"`at FILE:LINE`");
    }
    if (ValuesLine::parse(u"x"_s + place.captured())) {
        return missingArgument(line, u"an expression beside a comma");
    }
    return wrongArgument(line, u"FILE:LINE", u"a place such as solver.c:80", place.captured(1));
}

Task<VisitQuery> readVisitQuery(Context& c, bool untilTrue) {
    const QuestionLine line = QuestionLine::parse(c.line.rest);
    const std::optional<ValuesLine> parts = ValuesLine::parse(line.subject);
    const bool isPlain =
        parts && parts->expressions.size() == 1 && parts->condition.isEmpty() && !line.wantsSummary;
    if (!parts) {
        co_return faultOfValuesLine(c.line, line.subject, untilTrue ? u"CONDITION" : u"EXPRESSION");
    }
    if (untilTrue && !isPlain) {
        co_return wrongWords(c.line, u"it takes one condition, without `if` and `summary`"_s);
    }
    VisitQuery query{parts->expressions.first(), parts->file, parts->line, {}, untilTrue};
    query.further = parts->expressions.mid(1);
    query.condition = parts->condition;
    // Scripts rely on the plain form listing every visit.
    query.summarises = !untilTrue && !line.listsAll && (!isPlain || line.hasSteps);
    const QString focus;
    query.ranges = co_await rangesOf(c, line, focus);
    query.ranks = co_await readJobRanks(c.session, line.ranks);
    co_return query;
}

QString negativeOfVisits(const Context& c, RankId rank, const QString& claim) {
    PastValuesApi& past = c.session.pastValues();
    const RankRanges own{{rank, past.values().query.rangeOf(rank)}};
    return negativeAnswer(claim, past.scans().coverage(own));
}

/// A search that has failed or is still under way has no summary for some ranks.
Coverage coverageOfVisits(const Context& c, const PastValues& values) {
    Coverage coverage = c.session.pastValues().scans().coverage(values.query.rangesOfRanks());
    for (const RankVisits& rank : values.ranks) {
        if (!rank.summary && c.session.searches().hasSeeker(rank.rank)) {
            coverage.addGap(Coverage::Limit::Unfinished, u"the search has not reached the end"_s,
                            {rank.rank});
        }
    }
    return coverage;
}

QJsonObject visitJson(const seek::Visit& visit) {
    QJsonObject row = valueJson(visit.value);
    row[u"visit"] = qint64(visit.number);
    row[u"event"] = qint64(visit.event);
    row[u"thread"] = visit.thread;
    if (!visit.further.empty()) {
        QJsonArray further;
        std::ranges::transform(visit.further, std::back_inserter(further), valueJson);
        row[u"further"] = further;
    }
    return row;
}

void listVisits(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    c.reply.set(u"expression", values.query.expression);
    QJsonArray& ranks = c.reply.list(u"visits");
    for (const RankVisits& rank : values.ranks) {
        QJsonArray list;
        if (c.options().longLists) {
            std::ranges::transform(rank.visits, std::back_inserter(list), visitJson);
        }
        QJsonObject json{{u"rank"_s, toJson(rank.rank)}, {u"values"_s, list}};
        if (const auto& summary = rank.summary) {
            json[u"location"] = toJson(SourceLocation{QString::fromStdString(summary->file),
                                                      summary->line,
                                                      QString::fromStdString(summary->function),
                                                      {}});
            if (values.query.summarises) {
                json[u"count"] = qint64(summary->matching);
                json[u"statistics"] = statisticsJson(values.query, rank);
            }
        } else if (!rank.error.isEmpty()) {
            json[u"error"] = rank.error;
        }
        ranks << json;
    }
    c.reply.set(u"coverage", coverageOfVisits(c, values).toJson());
    c.reply.set(u"notes", QJsonArray::fromStringList(visitNotes(values)));
}

void printVisitNotes(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    const Status& result = c.session.pastValues().result();
    const bool allFailed = !result && std::ranges::none_of(values.ranks, [](const RankVisits& rank) {
        return rank.error.isEmpty() || !rank.visits.empty();
    });
    for (const QString& note : allFailed ? QStringList() : visitNotes(values)) {
        c.print(u"note: "_s + note);
    }
}

/// Prints the values as they arrive, rank after rank.
class VisitPrinter : public QObject {
  public:
    explicit VisitPrinter(Context& c) : m_context(c) {
        connect(c.session.events(), &SessionEvents::pastValuesChanged, this, [this] { print(false); });
    }

    /// With `all`, also the values of ranks whose search has not ended.
    void print(bool all) {
        constexpr std::size_t kMostInteractive = 100;
        const PastValues& values = m_context.session.pastValues().values();
        const std::size_t most = m_context.options().interactive ? kMostInteractive : SIZE_MAX;
        for (; m_rank < values.ranks.size(); ++m_rank, m_next = 0) {
            const RankVisits& rank = values.ranks[m_rank];
            for (; m_next < std::min(rank.visits.size(), most); ++m_next) {
                const seek::Visit& visit = rank.visits[m_next];
                m_context.print(rank.rank,
                                u"visit %1%2: %3"_s.arg(QString::number(visit.number), threadText(visit),
                                                        m_context.tidy(valuesText(values.query, visit))));
            }
            if (!all && !rank.summary && rank.error.isEmpty()) {
                break;
            }
            if (rank.visits.size() > most) {
                m_context.print(rank.rank, u"and %1 more; `save-values FILE` writes all"_s.arg(
                                               rank.visits.size() - most));
            } else if (rank.summary && rank.summary->truncated && values.query.summarises) {
                m_context.print(
                    rank.rank, u"summary of %1 visits; add `all` to list them"_s.arg(rank.summary->matching));
                for (const QString& text : statisticsLines(values.query, rank)) {
                    m_context.print(rank.rank, text);
                }
            } else if (rank.summary && rank.visits.empty() && !values.query.condition.isEmpty()) {
                m_context.print(rank.rank,
                                negativeOfVisits(m_context, rank.rank, u"the condition holds at no visit"_s));
            } else if (rank.summary && rank.visits.empty()) {
                m_context.print(rank.rank,
                                negativeOfVisits(m_context, rank.rank,
                                                 u"no visit of %1"_s.arg(visitedLineText(*rank.summary))));
            }
        }
        m_context.publish();
    }

    static QString threadText(const seek::Visit& visit) {
        return visit.thread == 0 ? QString() : u" (worker %1)"_s.arg(visit.thread);
    }

  private:
    static QString valuesText(const VisitQuery& query, const seek::Visit& visit) {
        if (visit.further.empty()) {
            return visitValueText(visit.value);
        }
        QString text = u"%1 = %2"_s.arg(query.expression, visitValueText(visit.value));
        for (std::size_t i = 0; i < visit.further.size(); ++i) {
            text += u", %1 = %2"_s.arg(query.further.value(qsizetype(i)), visitValueText(visit.further[i]));
        }
        return text;
    }

    Context& m_context;
    std::size_t m_rank = 0;
    std::size_t m_next = 0;
};

Task<> valuesVerb(Context& c) {
    static const QRegularExpression reductions(uR"(^--reductions(?:\s+(\d+))?$)"_s);
    const QuestionLine line = QuestionLine::parse(c.line.rest);
    if (const QRegularExpressionMatch curves = reductions.match(line.subject); curves.hasMatch()) {
        co_return co_await listCurves(c, line, curves.captured(1));
    }
    if (lacksLine(line)) {
        co_return co_await listValuesOverTime(c, line);
    }
    const VisitQuery query = co_await readVisitQuery(c, false);
    VisitPrinter printer(c);
    const Status begun = c.session.pastValues().scan(query);
    co_await begun;
    c.showPanel(u"values"_s);
    // The values so far are also reported after a failure, a timeout or a cancel.
    const auto report = qScopeGuard([&] {
        if (c.session.pastValues().values().query == query) {
            printer.print(true);
            printVisitNotes(c);
            listVisits(c);
        }
    });
    const std::function<bool()> isOver = [&c] { return !c.session.pastValues().searching(); };
    co_await awaitScan(c, isOver);
    co_return c.session.pastValues().result();
}

Task<> whenVerb(Context& c) {
    if (const QuestionLine line = QuestionLine::parse(c.line.rest); lacksLine(line)) {
        co_return co_await findFirstStep(c, line);
    }
    const VisitQuery query = co_await readVisitQuery(c, true);
    const PastValues& values = c.session.pastValues().values();
    const Status begun = c.session.pastValues().start(query);
    co_await begun;
    const auto report = qScopeGuard([&] {
        if (values.query == query) {
            printVisitNotes(c);
            listVisits(c);
        }
    });
    co_await awaitSearch(c, begun);
    for (const RankVisits& rank : values.ranks) {
        if (!rank.visits.empty()) {
            const seek::Visit& visit = rank.visits.front();
            const bool stands = values.current && values.current->first == rank.rank;
            c.print(rank.rank, u"first holds at visit %1%2%3"_s.arg(
                                   QString::number(visit.number), VisitPrinter::threadText(visit),
                                   stands ? u", where the rank now stands"_s : QString()));
        } else if (rank.summary) {
            c.print(rank.rank, negativeOfVisits(c, rank.rank,
                                                u"holds at none of %1 visits"_s.arg(rank.summary->visits)));
        }
    }
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

QString whyNoPastValues(const Context& c) {
    return c.session.pastValues().values().ranks.empty() ? u"there are no values; start with `values`"_s
                                                         : QString();
}

Task<> gotoVisitVerb(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    QString number = c.line.rest;
    RankId rank = values.ranks.size() == 1 ? values.ranks.front().rank : c.session.ranks().shownRank();
    if (const QString suffix = takeRankSuffix(number); !suffix.isEmpty()) {
        rank = co_await readRank(c.session, suffix);
    }
    std::size_t index = SIZE_MAX;
    if (const auto found = std::ranges::find(values.ranks, rank, &RankVisits::rank);
        found != values.ranks.end()) {
        index = std::size_t(std::ranges::find(found->visits, number.toULongLong(), &seek::Visit::number) -
                            found->visits.begin());
    }
    const Status begun = c.session.pastValues().goTo(rank, index);
    co_await awaitSearch(c, begun);
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

Task<> saveValuesVerb(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    QVector<RankId> unfinished;
    QVector<RankId> shortened;
    bool hasRows = false;
    for (const RankVisits& rank : values.ranks) {
        hasRows = hasRows || !rank.visits.empty();
        // The rows of `why`, `writes` and `walk` have no line, and no summary.
        if (!rank.summary && values.query.line != 0) {
            unfinished << rank.rank;
        } else if (rank.summary && rank.summary->truncated) {
            shortened << rank.rank;
        }
    }
    const QString gap = u"the search has not reached the end on %1"_s.arg(rankListText(unfinished));
    if (!hasRows && !unfinished.isEmpty()) {
        co_return failure(u"there are no values to save, because %1; repeat `values`"_s.arg(gap));
    }
    const Status written = visitCsvWriter(values)(c.line.words.first(), [](int) { return true; });
    co_await written;
    QStringList notes;
    if (!unfinished.isEmpty()) {
        notes << u"the file can lack visits, because "_s + gap;
    }
    if (!shortened.isEmpty()) {
        notes << u"the file has only a part of the visits of "_s + rankListText(shortened);
    }
    for (const QString& note : std::as_const(notes)) {
        c.print(u"note: "_s + note);
    }
    c.reply.set(u"notes", QJsonArray::fromStringList(notes));
    co_return Unit{};
}

} // namespace

void addPastValueVerbs(Registry& registry) {
    registry.add({.usage = u"values EXPRESSION[, ...] [at FILE:LINE [if CONDITION]] [steps A[-B]] "
                           u"[summary|all] [rank RANKS]",
                  .help =
                      u"print the values at each past visit of a line, or a summary of many; without a line, "
                      u"those at each checkpoint or set; `--reductions [N]` in place of an expression gives "
                      u"the logged results of "
                      u"reductions; waits",
                  .example = u"values residual at solver.c:80 rank 0",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"at", arg::Location),
                                arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = valuesVerb});
    registry.add({.usage = u"when CONDITION [at FILE:LINE] [steps A[-B]] [rank RANKS]",
                  .help =
                      u"go to the first past visit of a line at which the condition held; without a line, "
                      u"to the end of the first time step that made it true; waits",
                  .example = u"when residual > 1 at solver.c:80",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"at", arg::Location),
                                arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = whenVerb});
    registry.add(
        {.usage = u"goto-visit N [rank RANK]",
         .help = u"take a rank to visit N of the last `values`, `when`, `why`, `writes` or `walk`; waits",
         .example = u"goto-visit 12 rank 0",
         .arguments = {arg::required(arg::Integer), arg::clause(u"rank", arg::Ranks)},
         .waits = true,
         .whyNot = whyNoPastValues,
         .handler = gotoVisitVerb});
    registry.add({.usage = u"save-values FILE",
                  .help = u"write the result of the last `values` as CSV",
                  .example = u"save-values residual.csv",
                  .arguments = {arg::required(arg::File)},
                  .whyNot = whyNoPastValues,
                  .handler = saveValuesVerb});
}

} // namespace stopline::app
