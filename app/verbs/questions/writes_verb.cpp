#include "app/dispatch/argument_errors.h"
#include "app/dispatch/rank_lists.h"
#include "app/verbs/json_values.h"
#include "app/verbs/past/extract_verb.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

struct Beginning {
    QString id;
    QString text;
};

Beginning beginningOf(const seek::WriteList& list) {
    using enum seek::WriteList::Begin;
    const SourceLocation birth = locationOfSpot(list.birth);
    switch (list.begin) {
    case Program:
        return {u"program"_s, u"since the start of the program"_s};
    case Range:
        return {u"range"_s, u"in that part of the run"_s};
    case Call:
        return {u"call"_s, u"in this call of %1"_s.arg(birth.function)};
    case Allocation:
        return {u"allocation"_s,
                u"since its allocation at %1"_s.arg(birth.known() ? lineText(birth) : birth.function)};
    case Lost:
        return {u"lost"_s, u"since the earliest checkpoint in which its memory is found"_s};
    case Limit:
        break;
    }
    return {
        u"limit"_s,
        u"after earlier writes that are too many to list; use `steps`, or `values` at the writing line"_s};
}

class WritesReport {
  public:
    WritesReport(Context& c, QuestionLine line) : m_context(c), m_line(std::move(line)), m_question(c) {}

    Task<> run() {
        const RankId shown = m_context.session.ranks().shownRank();
        const QString own = rankText(shown);
        const RankRanges ranges = co_await rangesOf(m_context, m_line, own);
        m_question.setRanges(ranges);
        co_await listFor(ranges);
        const std::optional<CutList> cut = m_cut;
        if (!m_hasWrites && m_line.ranks.isEmpty()) {
            constexpr std::size_t kMostOthers = 3;
            const QString all = u"all"_s;
            RankRanges others = co_await rangesOf(m_context, m_line, all);
            others.erase(shown);
            others.erase(std::next(others.begin(), std::ptrdiff_t(std::min(others.size(), kMostOthers))),
                         others.end());
            co_await listFor(others);
            co_await listNeighbours(ranges);
        }
        m_question.finish();
        if (cut) {
            offerEarlierWrites(m_context, cut->rank, cut->unwritten);
        }
        co_return Unit{};
    }

  private:
    /// A list that begins with the saved time.
    struct CutList {
        RankId rank;
        std::optional<seek::Cell> unwritten;
    };

    Task<Result<OriginChoice>> locate(RankId rank) {
        ScanApi& scans = m_context.session.pastValues().scans();
        auto locating = awaitScanTask(m_context, scans.locate(rank, m_line.subject));
        Result<OriginChoice> found = co_await locating;
        if (found && found.value().scalar.isPythonObject && found.value().scalar.kind == u"real") {
            // An assignment writes the reference to a float.
            auto again = awaitScanTask(m_context, scans.locate(rank, u'&' + m_line.subject));
            found = co_await again;
        }
        co_return Result<Result<OriginChoice>>(found);
    }

    /// Along the first axis that has any writes.
    Task<> listNeighbours(const RankRanges& ranges) {
        const QStringList neighbours = neighboursOf(m_line.subject);
        m_hasWrites = false;
        m_rowsAtEachEnd = 1;
        for (qsizetype i = 0; i < neighbours.size() && (i % 2 == 1 || !m_hasWrites); ++i) {
            m_line.subject = neighbours[i];
            co_await listFor(ranges);
        }
        co_return Unit{};
    }

    Task<> listFor(const RankRanges& ranges) {
        using Kind = seek::OriginRequest::Kind;
        QString problem;
        for (const auto& one : ranges) {
            const Result<OriginChoice> found = co_await locate(one.first);
            if (const QString why = whyNotWatched(found); !why.isEmpty()) {
                problem = why;
                m_question.note(u"rank %1 is left out: %2"_s.arg(rankText(one.first), problem));
                continue;
            }
            const seek::OriginRequest& start = found.value().query;
            seek::WriteRequest request{one.second, start.cell, start.kind == Kind::Operand,
                                       m_line.subject.toStdString()};
            request.range.exited = false;
            Scalar& scalar = m_scalars[one.first] = found.value().scalar;
            scalar.kind = scalar.isPythonObject ? u"text"_s : scalar.kind;
            m_question.add(one.first, {request, start.mark}, ScanApi::End::MarkOfQuery);
        }
        if (m_scalars.empty()) {
            co_return failure(problem);
        }
        const std::map<RankId, seek::WriteList> lists = co_await m_question.ask<seek::WriteList>();
        for (const auto& one : lists) {
            const QVector<RankId> ranks(1, one.first);
            const StepNeeds needs{.moments = listedMoments(one.second)};
            co_await awaitTimeSteps(m_context, ranks, needs);
            print(one.first, one.second);
        }
        co_return Unit{};
    }

    [[nodiscard]] QString whyNotWatched(const Result<OriginChoice>& found) const {
        if (!found) {
            return found.error().text;
        }
        if (found.value().query.kind == seek::OriginRequest::Kind::Held) {
            return u"%1 is not in memory; use `origin`, or a debug build"_s.arg(m_line.subject);
        }

        return {};
    }

    [[nodiscard]] bool isListed(std::size_t row, std::size_t count) const {
        return m_line.listsAll || row < m_rowsAtEachEnd || row + m_rowsAtEachEnd >= count;
    }

    [[nodiscard]] static StepMoment momentOf(const seek::Write& write) {
        return {.event = EventIndex(write.spot.event), .mark = write.spot.moment};
    }

    [[nodiscard]] std::vector<StepMoment> listedMoments(const seek::WriteList& list) const {
        std::vector<StepMoment> moments;
        for (std::size_t i = 0; i < list.writes.size(); ++i) {
            if (isListed(i, list.writes.size())) {
                moments.push_back(momentOf(list.writes[i]));
            }
        }
        return moments;
    }

    void print(RankId rank, const seek::WriteList& list) {

        const std::size_t count = list.writes.size();
        const Beginning beginning = beginningOf(list);
        m_hasWrites = m_hasWrites || count != 0;
        if (!m_cut && list.begin == seek::WriteList::Begin::Range && !m_line.hasSteps) {
            m_cut = {rank, count == 0 ? std::optional(m_scalars.at(rank).cell) : std::nullopt};
        }
        const QString written = count == 0 ? u"not written"_s : u"written %1"_s.arg(timesText(count));
        m_context.print(rank, u"%1 was %2 %3"_s.arg(m_line.subject, written, beginning.text));
        QJsonArray rows;
        for (std::size_t i = 0; i < count; ++i) {
            const seek::Write& write = list.writes[i];
            const QString value = m_scalars.at(rank).format(write.bytes);
            const qint64 row = m_question.addRow(rank, write.spot, value);
            if (!isListed(i, count)) {
                if (i == m_rowsAtEachEnd) {
                    m_context.print(
                        u"  and %1 more; add `all` to list them"_s.arg(count - 2 * m_rowsAtEachEnd));
                }
                continue;
            }
            const SourceLocation location = locationOfSpot(write.spot);
            const QString by = QString::fromStdString(write.by);
            const std::optional<StepNumber> step =
                m_context.session.timeSteps().stepAt(rank, momentOf(write));
            QString text =
                u"  visit %1: %2 at %3"_s.arg(QString::number(row), m_context.tidy(value),
                                              location.known() ? lineText(location) : location.function);
            text += by.isEmpty() ? QString() : u" by %1"_s.arg(by);
            text += step ? u", time step %1"_s.arg(*step) : QString();
            m_context.print(text);
            rows << QJsonObject{{u"visit"_s, row},
                                {u"event"_s, qint64(write.spot.event)},
                                {u"step"_s, step ? qint64(*step) : QJsonValue()},
                                {u"location"_s, toJson(location)},
                                {u"value"_s, value},
                                {u"by"_s, by}};
        }
        m_context.reply.list(u"writes") << QJsonObject{{u"rank"_s, toJson(rank)},
                                                       {u"expression"_s, m_line.subject},
                                                       {u"count"_s, qint64(count)},
                                                       {u"since"_s, beginning.id},
                                                       {u"rows"_s, rows}};
    }

    Context& m_context;
    QuestionLine m_line;
    Question m_question;
    std::map<RankId, Scalar> m_scalars;
    std::optional<CutList> m_cut; ///< the first one
    bool m_hasWrites = false;
    std::size_t m_rowsAtEachEnd = 15;
};

Task<> writesVerb(Context& c) {
    const QuestionLine line = QuestionLine::parse(c.line.rest);
    if (line.subject.isEmpty()) {
        co_return missingArgument(c.line, u"EXPRESSION");
    }
    WritesReport report(c, line);
    co_return co_await report.run();
}

} // namespace

void addWritesVerb(Registry& registry) {
    registry.add({.usage = u"writes EXPRESSION [steps A[-B]] [all] [rank RANKS]",
                  .help = u"list the writes to a variable or element before the shown place, with their "
                          u"lines and values; waits",
                  .example = u"writes u[3]",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = writesVerb});
}

} // namespace stopline::app
