// `values EXPRESSION`: the values at the sets of a history, at checkpoints, or at the borders of time steps.
#include "app/dispatch/rank_lists.h"
#include "app/verbs/json_values.h"
#include "app/verbs/over_time/moment_reader.h"
#include "app/verbs/over_time/over_time_verbs.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/questions/question.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/step_axis.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

struct SampledValues {
    MomentSamples samples;
    QString axis;
    QStringList notes = {};
};

/// The checkpoints of the ranks lie in different steps, so a reduction over them needs the borders nearby. A
/// short run has too few checkpoints to show a trend.
Task<std::vector<StepNumber>> bordersOfCheckpoints(Context& c, MomentReader& reader, StepSpan reach) {
    constexpr std::int64_t kBordersOfShortRun = 21;
    const std::vector<EventIndex> events = c.session.checkpoints().checkpointEvents(reader.leader());
    const std::vector<StepNumber> earlier = co_await reader.bordersBefore(events, reach);
    std::vector<StepNumber> borders = spreadOver(reach, reader.isShortRun() ? kBordersOfShortRun : 2);
    for (const StepNumber border : earlier) {
        borders.push_back(border == reach.first ? border : std::min(border + 1, reach.last));
    }
    std::ranges::sort(borders);
    borders.erase(std::ranges::unique(borders).begin(), borders.end());
    co_return borders;
}

Task<SampledValues> sampleReplays(Context& c, MomentReader& reader, QuestionLine line) {
    constexpr std::int64_t kMostBorders = 1000;
    co_await c.complete(c.session.checkpoints().refresh());
    StepSpan reach = co_await reader.measure();
    SampledValues values{.samples = {}, .axis = kStepAxis};
    if (line.hasSteps) {
        reach = {.first = std::max<StepNumber>(reach.first, line.firstStep),
                 .last = std::min<StepNumber>(reach.last, StepNumber(line.lastStep) + 1)};
        const std::vector<StepNumber> borders = spreadOver(reach, line.listsAll ? INT32_MAX : kMostBorders);
        values.samples = co_await reader.atBorders(borders);
    } else if (reach.first <= reach.last && (reader.joinsRanks() || reader.isShortRun())) {
        const std::vector<StepNumber> borders = co_await bordersOfCheckpoints(c, reader, reach);
        values.samples = co_await reader.atBorders(borders);
    } else if (reader.joinsRanks()) {
        co_await timeLoopOfRank(c, reader.leader());
    } else {
        values.samples = co_await reader.atCheckpoints();
        values.axis = u"seconds"_s;
    }
    co_return std::move(values);
}

bool isSameEverywhere(const MomentSample& sample) {
    return sample.values.size() > 1 &&
           std::ranges::all_of(sample.values, [&sample](const seek::VisitValue& one) {
               return one.kind == sample.values.front().kind && one.bits == sample.values.front().bits;
           });
}

/// Values that all ranks share make one curve.
PastValues rowsOfSamples(const QString& expression, const SampledValues& values, const MomentReader& reader) {
    const bool isShared = reader.joinsRanks() && std::ranges::all_of(values.samples, isSameEverywhere);
    std::map<RankId, RankVisits> ranks;
    for (const MomentSample& sample : values.samples) {
        for (qsizetype i = 0; i < (isShared ? 1 : sample.ranks.size()); ++i) {
            const RankId rank = sample.ranks[i];
            RankVisits& own = ranks.try_emplace(rank, RankVisits{.rank = rank}).first->second;
            const seek::Spot place = sample.places.contains(rank) ? sample.places.at(rank) : seek::Spot();
            own.visits.push_back({.number = own.visits.size() + 1,
                                  .event = place.event,
                                  .pc = place.pc,
                                  .moment = place.moment,
                                  .value = sample.values.at(std::size_t(i))});
            own.moments.push_back({.label = sample.label, .position = sample.position});
            if (isShared) {
                own.moments.back().places = sample.places;
                own.title = rankListText(sample.ranks);
            } else {
                own.moments.back().places[rank] = place;
            }
        }
    }
    PastValues rows{.query = {.expression = expression, .file = {}, .ranks = reader.ranks()},
                    .notes = values.notes,
                    .axis = values.axis};
    for (auto& [rank, own] : ranks) {
        rows.ranks.push_back(std::move(own));
    }
    return rows;
}

void printSamples(Context& c, const MomentSamples& samples) {
    QJsonArray& list = c.reply.list(u"moments");
    std::map<RankId, qint64> visits;
    for (const MomentSample& sample : samples) {
        QList<std::pair<QString, QVector<RankId>>> groups;
        QJsonArray values;
        for (qsizetype i = 0; i < sample.ranks.size(); ++i) {
            const seek::VisitValue& value = sample.values.at(std::size_t(i));
            const QString text = visitValueText(value);
            const auto known = std::ranges::find(groups, text, &std::pair<QString, QVector<RankId>>::first);
            (known != groups.end() ? *known : groups.emplace_back(text, QVector<RankId>())).second
                << sample.ranks[i];
            QJsonObject json = valueJson(value);
            json[u"rank"] = toJson(sample.ranks[i]);
            values << json;
        }
        const qint64 visit = ++visits[sample.ranks.first()];
        for (const auto& [text, ranks] : std::as_const(groups)) {
            c.print(u"[%1] visit %2 (%3): %4"_s.arg(ranksText(ranks), QString::number(visit), sample.label,
                                                    text));
        }
        list << QJsonObject{{u"visit"_s, visit},
                            {u"label"_s, sample.label},
                            {u"step"_s, sample.step ? QJsonValue(qint64(*sample.step)) : QJsonValue()},
                            {u"values"_s, values}};
    }
}

} // namespace

Task<> listValuesOverTime(Context& c, QuestionLine line) {
    const QString defaultRanks = mayReduceOverRanks(line.subject) ? u"all"_s : QString();
    const QString named = line.ranks.isEmpty() ? defaultRanks : line.ranks;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, named);
    MomentReader reader(c, line.subject, ranks);
    SampledValues values;
    if (historyOf(c) != nullptr && !line.hasSteps) {
        values.samples = co_await reader.atSets();
        values.axis = u"seconds"_s;
        if (reader.joinsRanks()) {
            values.notes
                << u"a set can catch its ranks in different phases, so these values are hints; `when` confirms them at the borders of time steps"_s;
        }
    } else {
        const RankRanges ranges = co_await rangesOf(c, line, defaultRanks);
        values = co_await sampleReplays(c, reader, line);
        values.notes << notesOnGaps(c.session.pastValues().scans().coverage(ranges));
    }
    if (values.samples.empty()) {
        co_return failure(u"the ranks share no checkpoint or start of a time step in their past"_s);
    }
    if (std::ranges::none_of(values.samples, &MomentSample::hasValue)) {
        const MomentSample& middle = values.samples[values.samples.size() / 2];
        co_return failure(
            u"`%1` has no value: %2"_s.arg(line.subject, QString::fromStdString(middle.values.front().text)));
    }
    values.notes << reader.notes();
    c.reply.set(u"expression", line.subject);
    printSamples(c, values.samples);
    for (const QString& note : std::as_const(values.notes)) {
        c.print(u"note: "_s + note);
    }
    c.reply.set(u"notes", QJsonArray::fromStringList(values.notes));
    c.session.pastValues().adopt(rowsOfSamples(line.subject, values, reader));
    c.showPanel(u"values"_s);
    co_return Unit{};
}

} // namespace stopline::app
