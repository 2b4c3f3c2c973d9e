#include "app/verbs/over_time/moment_reader.h"

#include "app/verbs/operations.h"
#include "app/verbs/over_time/reading_wait.h"
#include "app/verbs/past/step_waits.h"
#include "app/verbs/questions/question.h"
#include "replay/debugger/queries/rank_sentence.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/set_values.h"
#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr std::uint64_t kEventAfterInit = 2;
constexpr double kNsOfSecond = 1e9;
constexpr qsizetype kMostRestored = 16;

/// Completes the label of a set or checkpoint by the counter's values, as in ", step = 410–411".
void describeMoment(MomentSample& sample, const MomentReadings& readings, std::int64_t timeNs) {
    std::optional<StepSpan> steps;
    QString counter;
    for (const states::Reading& reading : readings) {
        if (const auto value =
                reading.integers.empty() ? std::nullopt : integerOf(reading.integers.front().value)) {
            counter = QString::fromStdString(reading.integers.front().name);
            const StepSpan known = steps.value_or(StepSpan{.first = *value, .last = *value});
            steps = {.first = std::min(known.first, *value), .last = std::max(known.last, *value)};
        }
    }
    if (readings.front().event != 0 && readings.front().event <= kEventAfterInit) {
        sample.label += u", after MPI_Init"_s;
        return;
    }
    sample.position = double(timeNs) / kNsOfSecond;
    if (steps) {
        sample.label += u", %1 = %2"_s.arg(counter, stepSpanText(*steps));
        sample.step = steps->first;
    }
}

} // namespace

QVector<RankId> MomentSample::holding() const {
    QVector<RankId> found;
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (numberOf(values[i]).value_or(0) != 0) {
            found << ranks.at(qsizetype(i));
        }
    }
    return found;
}

bool MomentSample::isFalseEverywhere() const {
    return std::ranges::all_of(values, [](const seek::VisitValue& one) { return numberOf(one) == 0.0; });
}

bool MomentSample::hasValue() const {
    return std::ranges::any_of(values, [](const seek::VisitValue& one) { return numberOf(one).has_value(); });
}

std::vector<StepNumber> spreadOver(StepSpan span, std::int64_t most) {
    const std::int64_t count = std::min(most, span.last - span.first + 1);
    std::vector<StepNumber> numbers;
    numbers.reserve(std::size_t(std::max<std::int64_t>(count, 0)));
    for (std::int64_t i = 0; i < count; ++i) {
        numbers.push_back(span.first + (span.last - span.first) * i / std::max<std::int64_t>(count - 1, 1));
    }
    return numbers;
}

MomentReader::MomentReader(Context& c, QString expression, QVector<RankId> ranks)
    : m_context(c), m_expression(std::move(expression)), m_ranks(std::move(ranks)),
      m_leader(c.session.ranks().shownRank()) {
    std::ranges::sort(m_ranks);
    if (!m_ranks.contains(m_leader)) {
        m_leader = m_ranks.first();
    }
    if (mayReduceOverRanks(m_expression) && m_ranks.size() < c.session.ranks().rankCount()) {
        note(u"a reduction over the ranks covers only "_s + rankListText(m_ranks));
    }
}

bool MomentReader::joinsRanks() const {
    return m_ranks.size() > 1 && mayReduceOverRanks(m_expression);
}

bool MomentReader::isShortRun() const {
    const RankPast past(m_context.session, m_leader);
    const std::optional<PastReach> reach = past.reach();
    return reach && past.isShort(reach->firstCall, reach->endCall);
}

void MomentReader::note(const QString& text) {
    if (!m_notes.contains(text)) {
        m_notes << text;
    }
}

Task<> MomentReader::addValues(MomentSamples& samples, QVector<RankId> ranks,
                               std::vector<MomentReadings> readings) {
    Task<std::vector<MomentValues>> computing = valuesOfReadings(m_expression, ranks, std::move(readings));
    std::vector<MomentValues> values = co_await awaitReading(m_context, QString(), std::move(computing));
    for (std::size_t i = 0; i < samples.size(); ++i) {
        samples[i].values = std::move(values.at(i));
    }
    co_return Unit{};
}

Task<MomentSamples> MomentReader::atSets() {
    const HistoryFiles history = HistoryFiles::of(*historyOf(m_context));
    const states::Question question =
        questionInLoop(m_expression, m_context.session.timeSteps().chosen(m_leader));
    Task<SetReadings> reading = readSets(history, m_ranks, question);
    const SetReadings read = co_await awaitReading(m_context, u"Reading the sets"_s, std::move(reading));
    const auto isRefused = [](const MomentReadings& set) {
        return std::ranges::all_of(set, &states::Reading::isRefused);
    };
    if (std::ranges::all_of(read.sets, isRefused)) {
        co_return failure(u"`%1` cannot be evaluated, because %2"_s.arg(
            m_expression, QString::fromStdString(read.sets.back().front().problem)));
    }
    MomentSamples samples;
    for (const history::ImageSet& set : history.stored.index.completeSets()) {
        const MomentReadings& readings = read.sets.at(samples.size());
        MomentSample sample{.label = u"set %1 at %2"_s.arg(set.number).arg(jobTimeText(set.timeNs)),
                            .ranks = m_ranks};
        describeMoment(sample, readings, set.timeNs);
        for (std::size_t i = 0; i < readings.size(); ++i) {
            if (readings[i].event != 0) {
                sample.places[m_ranks.at(qsizetype(i))].event = readings[i].event;
            }
        }
        samples.push_back(std::move(sample));
    }
    co_await addValues(samples, m_ranks, read.sets);
    co_return std::move(samples);
}

Task<MomentReader::RankReadings> MomentReader::ask(std::map<RankId, states::ReadingsRequest> requests) {
    std::vector<ScanApi::Job> jobs;
    jobs.reserve(requests.size());
    for (const auto& [rank, request] : requests) {
        jobs.push_back({.rank = rank, .query = request, .end = ScanApi::End::MarkOfQuery});
    }
    auto scan = awaitScanTask(m_context, m_context.session.pastValues().scans().run(jobs));
    const Result<std::vector<seek::Answer>> result = co_await scan;
    const std::vector<seek::Answer> answers = co_await result;
    RankReadings readings;
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        const RankId rank = jobs[i].rank;
        readings[rank] = answers[i].resultOf<states::ReadingsRequest>();
        if (!answers[i].error.empty()) {
            const states::Reading failed{.problem = rankSentence(rank, answers[i].error).toStdString()};
            readings[rank].assign(std::max<std::size_t>(requests.at(rank).moments.size(), 1), failed);
        }
        for (const std::string& doubt : answers[i].doubts.texts()) {
            note(rankSentence(rank, doubt));
        }
    }
    co_return std::move(readings);
}

Task<MomentSamples> MomentReader::atCheckpoints() {
    std::map<RankId, states::ReadingsRequest> requests;
    for (const RankId rank : std::as_const(m_ranks)) {
        requests[rank].question =
            questionInLoop(m_expression, m_context.session.timeSteps().chosen(m_leader));
    }
    const RankReadings readings = co_await ask(requests);
    const Timeline& timeline = m_context.session.recording().timeline();
    MomentSamples samples;
    std::vector<MomentReadings> moments;
    for (const auto& [rank, own] : readings) {
        for (const states::Reading& reading : own) {
            const std::optional<CallRef> call = timeline.callAt(rank, EventIndex(reading.event));
            const auto timeNs = call ? std::int64_t(timeline.call(*call).beginTime) : 0;
            MomentSample sample{.label = u"checkpoint at event %1"_s.arg(reading.event), .ranks = {rank}};
            moments.emplace_back(1, reading);
            describeMoment(sample, moments.back(), timeNs);
            sample.places[rank].event = reading.event;
            samples.push_back(std::move(sample));
        }
    }
    co_await addValues(samples, m_ranks, moments);
    co_return std::move(samples);
}

Task<QVector<RankId>> MomentReader::takeRanks(QVector<RankId>& waiting) {
    if (!m_span) {
        co_return std::exchange(waiting, {});
    }
    std::ranges::stable_partition(waiting, [this](RankId rank) { return rank == m_leader; });
    QVector<RankId> taken = waiting.mid(0, kMostRestored);
    m_span->ranks = taken;
    co_await provideSpan(m_context, *m_span);
    const RankId first = taken.first(); // it is taken in any case, so that each round makes progress
    taken.removeIf(
        [&](RankId rank) { return rank != first && !m_context.session.searches().hasSeeker(rank); });
    waiting.removeIf([&taken](RankId rank) { return taken.contains(rank); });
    co_return taken;
}

QString MomentReader::whyNoBorders(RankId rank) const {
    const Result<const StepLoop*> loop = timeLoopOfRank(m_context, rank);
    if (!m_context.session.searches().hasSeeker(rank)) {
        return rankSentence(rank, "has no past that can be replayed");
    }
    if (!loop) {
        return loop.error().text;
    }
    if (lineText(loop.value()->place) != m_loopPlace) {
        return rankSentence(rank, "runs another time loop than rank " + std::to_string(m_leader.value()));
    }
    if (joinsRanks() && loop.value()->countsFromLateStart()) {
        return u"the time loop has no counter by which the steps of the ranks can be paired; `time-steps counter` names one"_s;
    }
    return {};
}

Task<StepSpan> MomentReader::measure() {
    QVector<RankId> waiting = m_ranks;
    const QVector<RankId> ranks = co_await takeRanks(waiting);
    const StepNeeds needs{.isPatient = true};
    co_await awaitTimeSteps(m_context, ranks, needs);
    const TimeSteps& steps = m_context.session.timeSteps();
    const auto hasLoop = [&](RankId rank) { return timeLoopOfRank(m_context, rank).ok(); };
    if (const auto other = std::ranges::find_if(ranks, hasLoop); !hasLoop(m_leader) && other != ranks.end()) {
        m_leader = *other;
    }
    if (!hasLoop(m_leader)) {
        co_return StepSpan();
    }
    m_loopPlace = lineText(steps.chosen(m_leader)->place);
    StepSpan reach{.first = steps.chosen(m_leader)->firstWhole(),
                   .last = lastBorderOf(*steps.chosen(m_leader))};
    for (const RankId rank : ranks) {
        const QString problem = whyNoBorders(rank);
        if (problem.isEmpty()) {
            reach.first = std::max(reach.first, steps.chosen(rank)->firstWhole());
            reach.last = std::min(reach.last, lastBorderOf(*steps.chosen(rank)));
        } else if (joinsRanks()) {
            co_return failure(
                u"a reduction over the ranks needs the time steps of each, but %1. `rank RANKS` leaves ranks out"_s
                    .arg(problem));
        }
    }
    co_return reach;
}

Task<std::vector<StepNumber>> MomentReader::bordersBefore(std::vector<EventIndex> events, StepSpan reach) {
    StepNeeds needs{.isPatient = true};
    for (const EventIndex event : events) {
        needs.moments.push_back({.event = event});
    }
    const QVector<RankId> ranks(1, m_leader);
    co_await awaitTimeSteps(m_context, ranks, needs);
    const StepLoop* loop = co_await timeLoopOfRank(m_context, m_leader);
    const RankPast past(m_context.session, m_leader);
    std::vector<StepNumber> borders;
    for (const StepMoment& moment : needs.moments) {
        const StepSpan steps = m_context.session.timeSteps().stepsAt(m_leader, moment);
        const bool isAfterLoop = loop->exit && past.gapAfter(moment.event.value()) >= loop->exit->gap;
        const StepNumber outside = isAfterLoop ? loop->last() : reach.first;
        borders.push_back(
            std::clamp(steps.first <= steps.last ? steps.first : outside, reach.first, reach.last));
    }
    co_return borders;
}

/// The scan for one step finds its neighbours too, so each round asks for only a few.
Task<> MomentReader::scanBorders(QVector<RankId> ranks, std::vector<StepNumber> borders) {
    constexpr std::int64_t kStepsOfRound = 200;
    while (true) {
        ranks.removeIf([this](RankId rank) { return !whyNoBorders(rank).isEmpty(); });
        std::erase_if(borders, [&](StepNumber border) {
            return std::ranges::all_of(ranks, [&](RankId rank) {
                return m_context.session.timeSteps().chosen(rank)->find(border) != nullptr;
            });
        });
        if (borders.empty()) {
            co_return Unit{};
        }
        StepNeeds needs{.isPatient = true};
        for (const StepNumber index :
             spreadOver({.first = 0, .last = std::ssize(borders) - 1}, kStepsOfRound)) {
            needs.steps.insert(borders[std::size_t(index)]);
        }
        co_await awaitTimeSteps(m_context, ranks, needs);
        std::erase_if(borders, [&needs](StepNumber border) { return needs.steps.contains(border); });
    }
}

Task<> MomentReader::readBorders(QVector<RankId> ranks, MomentSamples& samples,
                                 std::vector<MomentReadings>& readings, bool goesOn) {
    const auto columnOf = [this](RankId rank) { return std::size_t(m_ranks.indexOf(rank)); };
    std::map<RankId, states::ReadingsRequest> requests;
    for (const RankId rank : std::as_const(ranks)) {
        const QString problem = whyNoBorders(rank);
        const StepLoop* loop = problem.isEmpty() ? m_context.session.timeSteps().chosen(rank) : nullptr;
        for (std::size_t i = 0; i < samples.size(); ++i) {
            const StepNumber border = samples[i].step.value();
            const auto spot = loop != nullptr
                                  ? spotOfBorder(*loop, border, m_context.session.recording().timeline())
                                  : std::nullopt;
            if (!spot) {
                readings[i][columnOf(rank)].problem =
                    loop != nullptr ? "the rank's past lacks this step" : problem.toStdString();
                continue;
            }
            samples[i].places[rank] = *spot;
            if (!requests.contains(rank)) {
                requests[rank].question = questionInLoop(m_expression, loop);
                requests[rank].question.integers.clear();
                requests[rank].goesOn = goesOn;
            }
            requests[rank].moments.push_back(*spot);
        }
    }
    RankReadings answers = co_await ask(requests);
    for (auto& [rank, own] : answers) {
        std::size_t next = 0;
        for (std::size_t i = 0; i < samples.size(); ++i) {
            if (samples[i].places.contains(rank)) {
                readings[i][columnOf(rank)] = std::move(own.at(next++));
            }
        }
    }
    co_return Unit{};
}

Task<MomentReader::BorderSamples> MomentReader::sampleBorders(std::vector<StepNumber> borders, bool goesOn) {
    MomentSamples samples;
    std::vector<MomentReadings> readings;
    for (QVector<RankId> waiting = m_ranks; !waiting.isEmpty();) {
        const QVector<RankId> ranks = co_await takeRanks(waiting);
        goesOn = goesOn && ranks.size() == m_ranks.size(); // The next group would end these snapshots.
        const StepNeeds needs{.isPatient = true};
        co_await awaitTimeSteps(m_context, ranks, needs);
        co_await scanBorders(ranks, borders);
        if (ranks.contains(m_leader)) { // the first ranks have it
            const StepLoop* loop = co_await timeLoopOfRank(m_context, m_leader);
            std::erase_if(borders, [&](StepNumber one) {
                return !spotOfBorder(*loop, one, m_context.session.recording().timeline());
            });
            for (const StepNumber border : borders) {
                const QString label = border > loop->last() ? u"end of time step %1"_s.arg(loop->last())
                                                            : u"start of time step %1"_s.arg(border);
                samples.push_back(
                    {.label = label, .position = double(border), .step = border, .ranks = m_ranks});
            }
            readings.resize(samples.size(), MomentReadings(std::size_t(m_ranks.size())));
        }
        co_await readBorders(ranks, samples, readings, goesOn);
    }
    const bool canGoOn =
        !readings.empty() && std::ranges::all_of(readings.back(), &states::Reading::hasSnapshot);
    co_await addValues(samples, m_ranks, std::move(readings));
    co_return BorderSamples{.samples = std::move(samples), .canGoOn = canGoOn};
}

Task<MomentSamples> MomentReader::atBorders(std::vector<StepNumber> borders) {
    BorderSamples all = co_await sampleBorders(std::move(borders), false);
    co_return std::move(all.samples);
}

/// A rank cannot judge a condition on all ranks, so they read the borders in stages. Without a snapshot, each
/// stage would replay the earlier ones again, so the next one then takes all remaining borders.
Task<MomentSamples> MomentReader::untilTrue(std::vector<StepNumber> borders) {
    constexpr std::size_t kStages = 8;
    const bool needsGroups = m_span && m_ranks.size() > kMostRestored;
    std::size_t length = needsGroups ? borders.size() : (borders.size() + kStages - 1) / kStages;
    MomentSamples samples;
    for (std::span<const StepNumber> rest = borders; !rest.empty();) {
        const std::span<const StepNumber> own = rest.first(std::min(length, rest.size()));
        rest = rest.subspan(own.size());
        const BorderSamples stage =
            co_await sampleBorders(std::vector(own.begin(), own.end()), !rest.empty());
        samples.append_range(stage.samples);
        if (std::ranges::any_of(stage.samples, &MomentSample::holdsSomewhere)) {
            break;
        }
        length = stage.canGoOn ? length : rest.size();
    }
    co_return std::move(samples);
}

Task<QVector<RankId>> MomentReader::goTo(MomentSample sample, RankId shown) {
    m_leader = shown;
    QVector<RankId> waiting = m_ranks;
    QVector<RankId> ranks = co_await takeRanks(waiting);
    ranks.removeIf([&sample](RankId rank) { return !sample.places.contains(rank); });
    std::erase_if(sample.places, [&ranks](const auto& one) { return !ranks.contains(one.first); });
    const Status begun = m_context.session.pastValues().goToSpots(sample.places);
    co_await awaitSearch(m_context, begun);
    std::ranges::sort(ranks);
    co_return ranks;
}

} // namespace stopline::app
