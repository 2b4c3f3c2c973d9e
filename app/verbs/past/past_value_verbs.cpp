// The values of an expression at the past visits of a line.
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_report.h"
#include "app/verbs/verbs.h"
#include "replay/session/inspect/visit_values.h"

#include <QRegularExpression>
#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Result<VisitQuery> readVisitQuery(Context& c, bool untilTrue) {
    static const QRegularExpression form(u"^(.*\\S)\\s+at\\s+(\\S.*):([1-9]\\d{0,8})$"_s);
    QString text = c.line.rest;
    const auto ranks = readJobRanks(c.session, takeRankSuffix(text));
    const QRegularExpressionMatch match = form.match(text);
    if (!match.hasMatch()) {
        return failure(u"usage: "_s + c.line.command->helpText());
    }
    if (!ranks) {
        return ranks.error();
    }
    return VisitQuery{match.captured(1), match.captured(2), match.captured(3).toInt(), ranks.value(),
                      untilTrue};
}

void listVisits(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    c.reply.set(u"expression", values.query.expression);
    QJsonArray& ranks = c.reply.list(u"visits");
    for (const RankVisits& rank : values.ranks) {
        QJsonArray list;
        for (const seek::Visit& visit : rank.visits) {
            const bool missing = visit.value.kind == seek::VisitValue::Kind::Missing;
            list << QJsonObject{
                {u"visit"_s, qint64(visit.number)},
                {u"event"_s, qint64(visit.event)},
                {u"thread"_s, visit.thread},
                {missing ? u"error"_s : u"value"_s,
                 missing ? QString::fromStdString(visit.value.text) : visitValueText(visit.value)}};
        }
        QJsonObject json{{u"rank"_s, toJson(rank.rank)}, {u"values"_s, list}};
        if (const auto& summary = rank.summary) {
            json[u"location"] = toJson(SourceLocation{QString::fromStdString(summary->file),
                                                      summary->line,
                                                      QString::fromStdString(summary->function),
                                                      {}});
        } else if (!rank.error.isEmpty()) {
            json[u"error"] = rank.error;
        }
        ranks << json;
    }
    c.reply.set(u"notes", QJsonArray::fromStringList(visitNotes(values)));
}

void printVisitNotes(Context& c) {
    const PastValues& values = c.session.pastValues().values();
    const Status& result = c.session.searches().searchResult();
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
                                                        m_context.tidy(visitValueText(visit.value))));
            }
            if (!all && !rank.summary && rank.error.isEmpty()) {
                break;
            }
            if (rank.visits.size() > most) {
                m_context.print(rank.rank, u"and %1 more; `save-values FILE` writes all"_s.arg(
                                               rank.visits.size() - most));
            } else if (rank.summary && rank.visits.empty()) {
                m_context.print(rank.rank, u"no visit of %1"_s.arg(visitedLineText(*rank.summary)));
            }
        }
        m_context.publish();
    }

    static QString threadText(const seek::Visit& visit) {
        return visit.thread == 0 ? QString() : u" (worker %1)"_s.arg(visit.thread);
    }

  private:
    Context& m_context;
    std::size_t m_rank = 0;
    std::size_t m_next = 0;
};

Task<> valuesVerb(Context& c) {
    const VisitQuery query = co_await readVisitQuery(c, false);
    VisitPrinter printer(c);
    const Status begun = c.session.pastValues().start(query);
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
    co_await awaitSearch(c, begun);
    co_return Unit{};
}

Task<> whenVerb(Context& c) {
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
            c.print(rank.rank, u"holds at none of %1 visits"_s.arg(rank.summary->visits));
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
    co_return visitCsvWriter(c.session.pastValues().values())(c.line.words.first(), [](int) { return true; });
}

} // namespace

void addPastValueVerbs(Registry& registry) {
    registry.add({.usage = u"values EXPRESSION at FILE:LINE [rank RANKS]",
                  .help = u"print the value at each past visit of a line; waits",
                  .example = u"values residual at solver.c:80 rank 0",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"at", arg::Location),
                                arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = valuesVerb});
    registry.add({.usage = u"when CONDITION at FILE:LINE [rank RANKS]",
                  .help = u"go to the first past visit of a line at which the condition held; waits",
                  .example = u"when residual > 1 at solver.c:80",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"at", arg::Location),
                                arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = whenVerb});
    registry.add({.usage = u"goto-visit N [rank RANK]",
                  .help = u"take a rank to visit N of the last `values` or `when`; waits",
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
