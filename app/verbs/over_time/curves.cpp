// `values --reductions`: the logged results of small reductions, which need no replay.
#include "app/dispatch/rank_lists.h"
#include "app/dispatch/saved_rank_wait.h"
#include "app/verbs/json_values.h"
#include "app/verbs/over_time/over_time_verbs.h"
#include "app/verbs/over_time/reading_wait.h"
#include "app/verbs/questions/question.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/set_values.h"
#include "replay/model/describe/words.h"

#include <cmath>
#include <map>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

struct LoggedCurves {
    std::vector<states::Curve> curves;
    QStringList notes = {};
};

/// The log of a history never changes, and can take long to read.
struct KnownCurves {
    explicit KnownCurves(Dispatcher& /*dispatcher*/) {}

    std::pair<std::string, int> source; ///< These are the history's folder and the rank.
    states::SetsReply reply;
};

Task<LoggedCurves> curvesOfRank(Context& c, RankId rank) {
    if (const HistoryApi* history = historyOf(c)) {
        KnownCurves& known = c.dispatcher.state<KnownCurves>();
        if (const std::pair source(history->stored().folder.path, rank.value()); known.source != source) {
            Task<states::SetsReply> reading = readCurvesOfHistory(HistoryFiles::of(*history), rank);
            known.reply = co_await awaitReading(c, u"Reading the log"_s, std::move(reading));
            known.source = source;
        }
        LoggedCurves logged{.curves = known.reply.curves};
        if (!known.reply.problem.empty()) {
            logged.notes << u"the curves have a gap, because "_s +
                                QString::fromStdString(known.reply.problem);
        }
        co_return logged;
    }
    const QuestionLine ofRank{.subject = {}, .ranks = rankText(rank)};
    const RankRanges ranges = co_await rangesOf(c, ofRank);
    Question question(c);
    question.add(rank, states::CurvesRequest(), ScanApi::End::MarkOfQuery);
    const auto answers = co_await question.ask<std::vector<states::Curve>>();
    LoggedCurves logged{.curves = answers.at(rank)};
    const Coverage coverage = c.session.pastValues().scans().coverage(ranges);
    for (const Coverage::Gap& gap : coverage.gaps()) {
        if (gap.limit != Coverage::Limit::BeforeInit) {
            logged.notes << gap.reason;
        }
    }
    co_return logged;
}

/// Returns an empty text if the call or its line is unknown.
QString lineOfPoint(const Context& c, RankId rank, const states::CurvePoint& point) {
    const std::optional<CallRef> call =
        c.session.recording().timeline().callAt(rank, EventIndex(point.event));
    return call ? lineText(c.session.recording().sourceOf(*call)) : QString();
}

/// The data log has one site for all calls that pass through MPI's Fortran bindings. The timeline has their
/// lines.
void splitByLine(const Context& c, RankId rank, LoggedCurves& logged) {
    for (const states::Curve& curve : std::exchange(logged.curves, {})) {
        QStringList lines;
        std::map<QString, std::vector<states::CurvePoint>> pointsByLine;
        for (const states::CurvePoint& point : curve.points) {
            const QString line = lineOfPoint(c, rank, point);
            if (!line.isEmpty() && !lines.contains(line)) {
                lines << line;
            }
            pointsByLine[line].push_back(point);
            pointsByLine[line].back().number = pointsByLine[line].size();
        }
        if (lines.size() < 2) {
            logged.curves.push_back(curve);
            continue;
        }
        for (const QString& line : std::as_const(lines)) {
            states::Curve& part = logged.curves.emplace_back(curve);
            part.points = pointsByLine.at(line);
            part.count = part.points.size();
        }
        if (curve.points.size() < curve.count || pointsByLine.contains(QString())) {
            logged.notes << u"the curves of %1 lack some of their results, which were logged together"_s.arg(
                lines.join(u" and "));
        }
    }
}

/// "MPI_Allreduce at cg.c:42, element 1, call 2 of 3"
QString titleOfCurve(const Context& c, RankId rank, const states::Curve& curve) {
    QString title = QString::fromStdString(curve.function);
    if (const QString line = lineOfPoint(c, rank, curve.points.back()); !line.isEmpty()) {
        title += u" at "_s + line;
    }
    if (curve.elements > 1) {
        title += u", element %1"_s.arg(curve.element);
    }
    if (curve.turns > 1) {
        title += u", call %1 of %2 in a row"_s.arg(curve.turn + 1).arg(curve.turns);
    }
    return title;
}

/// Prints the curve's line, and returns its data.
QJsonObject printCurve(Context& c, RankId rank, qsizetype number, const QString& title,
                       const states::Curve& curve) {
    const auto heightOf = [](const states::CurvePoint& point) { return numberOf(point.value).value_or(NAN); };
    std::vector<states::CurvePoint> numbers = curve.points;
    std::erase_if(numbers, [&](const states::CurvePoint& point) { return std::isnan(heightOf(point)); });
    QJsonObject json{{u"title"_s, title},
                     {u"count"_s, qint64(curve.count)},
                     {u"first"_s, visitValueText(curve.points.front().value)},
                     {u"last"_s, visitValueText(curve.points.back().value)}};
    QString text = u"%1: %2: %3 results from %4 to %5"_s.arg(
        QString::number(number), title, QString::number(curve.count), json[u"first"].toString(),
        json[u"last"].toString());
    const auto addExtreme = [&](const QString& name, const states::CurvePoint& point) {
        json[name] = visitValueText(point.value);
        text += u", %1 %2 (visit %3)"_s.arg(name, visitValueText(point.value), QString::number(point.number));
    };
    if (!numbers.empty()) {
        addExtreme(u"min"_s, std::ranges::min(numbers, {}, heightOf));
        addExtreme(u"max"_s, std::ranges::max(numbers, {}, heightOf));
    }
    const auto nan = std::ranges::find_if(
        curve.points, [&](const states::CurvePoint& point) { return std::isnan(heightOf(point)); });
    if (nan != curve.points.end()) {
        json[u"firstNan"] = qint64(nan->number);
        text += u", first NaN at visit %1"_s.arg(nan->number);
    }
    c.print(rank, text);
    return json;
}

RankVisits visitsOfCurve(RankId rank, const states::Curve& curve) {
    RankVisits visits{.rank = rank};
    for (const states::CurvePoint& point : curve.points) {
        visits.visits.push_back({.number = point.number, .event = point.event, .value = point.value});
        visits.moments.push_back({.label = u"event %1"_s.arg(point.event), .position = double(point.number)});
    }
    return visits;
}

void printPoints(Context& c, RankId rank, const states::Curve& curve, bool listsAll) {
    constexpr std::size_t kListedPoints = 20;
    const std::size_t stride = listsAll ? 1 : (curve.points.size() + kListedPoints - 1) / kListedPoints;
    QJsonArray& list = c.reply.list(u"points");
    for (std::size_t i = 0; i < curve.points.size(); ++i) {
        const states::CurvePoint& point = curve.points[i];
        if (i % stride == 0 || i + 1 == curve.points.size()) {
            c.print(rank, u"visit %1: %2"_s.arg(point.number).arg(visitValueText(point.value)));
        }
        list << QJsonObject{{u"visit"_s, qint64(point.number)},
                            {u"event"_s, qint64(point.event)},
                            {u"value"_s, visitValueText(point.value)}};
    }
}

} // namespace

Task<> listCurves(Context& c, QuestionLine line, QString number) {
    RankId rank = c.session.ranks().shownRank();
    if (!line.ranks.isEmpty()) {
        rank = co_await readRank(c.session, line.ranks);
    }
    LoggedCurves logged = co_await curvesOfRank(c, rank);
    splitByLine(c, rank, logged);
    if (logged.curves.empty()) {
        co_return failure(
            u"rank %1 has logged no repeated MPI_Allreduce or MPI_Reduce of at most 8 numbers"_s.arg(
                rankText(rank)));
    }
    const qsizetype shown = number.isEmpty() ? 0 : number.toLongLong() - 1;
    if (shown < 0 || shown >= std::ssize(logged.curves)) {
        co_return failure(u"there is no curve %1; rank %2 has the curves 1 to %3"_s.arg(
            number, rankText(rank), QString::number(logged.curves.size())));
    }
    QStringList titles;
    QJsonArray list;
    for (const states::Curve& curve : logged.curves) {
        titles << titleOfCurve(c, rank, curve);
        if (number.isEmpty() || titles.size() == shown + 1) {
            list << printCurve(c, rank, titles.size(), titles.last(), curve);
        }
    }
    c.reply.set(u"curves", list);
    const states::Curve& curve = logged.curves[std::size_t(shown)];
    if (!number.isEmpty()) {
        printPoints(c, rank, curve, line.listsAll);
    }
    if (!number.isEmpty() && curve.points.size() < curve.count) {
        logged.notes << u"the curve has only the smallest and largest result of each stretch"_s;
    }
    for (const QString& note : std::as_const(logged.notes)) {
        c.print(u"note: "_s + note);
    }
    c.reply.set(u"notes", QJsonArray::fromStringList(logged.notes));
    c.session.pastValues().adopt({.query = {.expression = titles[shown], .file = {}, .ranks = {rank}},
                                  .ranks = {visitsOfCurve(rank, curve)},
                                  .notes = logged.notes,
                                  .axis = u"call"_s,
                                  .curves = titles,
                                  .curve = shown});
    c.showPanel(u"values"_s);
    co_return Unit{};
}

} // namespace stopline::app
