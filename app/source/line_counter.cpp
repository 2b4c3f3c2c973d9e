#include "app/source/line_counter.h"

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/steps/source_loops.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <algorithm>

namespace stopline::app {

using namespace replay;

namespace {

constexpr int kMostCountedRanks = 16;

/// The head of an endless loop has no code of its own, but compilers give it stray jumps that only some ranks
/// take.
void dropIdleLoopHeads(FileVisits& visits, const QString& path, const QString& source) {
    for (const SourceLoop& loop : sourceLoops(path.toStdString(), source.toStdString())) {
        const auto head = visits.lines.find(loop.first);
        if (head == visits.lines.end() || loop.last <= loop.first) {
            continue;
        }
        const auto ranOnlyBody = [&](const auto& ofRank) {
            return ofRank.second == 0 &&
                   std::any_of(std::next(head), visits.lines.upper_bound(loop.last),
                               [&](const auto& line) { return line.second.counts.at(ofRank.first) != 0; });
        };
        if (std::ranges::any_of(head->second.counts, ranOnlyBody)) {
            visits.lines.erase(head);
        }
    }
}

Task<FileVisits> countOn(const LineCounter& counter, QVector<RankId> ranks,
                         std::map<RankId, seek::ScanRange> ranges = {}) {
    Task<FileVisits> counting = counter.reader->countLines(counter.path, counter.source, ranks, ranges);
    FileVisits visits = co_await counting;
    dropIdleLoopHeads(visits, counter.path, counter.source);
    co_return visits;
}

/// A rank whose search fails has no time loop afterwards, or lacks those steps.
Task<> findTimeSteps(TimeSteps& steps, QVector<RankId> ranks, StepNeeds needs) {
    std::vector<Task<>> searches;
    for (const RankId rank : std::as_const(ranks)) {
        searches.push_back(steps.prepare(rank, needs));
    }
    co_await allOf(searches);
    co_return Unit{};
}

/// Empty unless all ranks count the same loop from the run's start, since only then do their numbers
/// correspond.
StepSpan sharedStepsOf(const LineCounter& counter, const QVector<RankId>& ranks) {
    const TimeSteps& steps = counter.session.timeSteps();
    const StepLoop* own = steps.chosen(counter.shown);
    StepSpan shared{.first = INT64_MIN, .last = INT64_MAX};
    for (const RankId rank : ranks) {
        const StepLoop* loop = steps.chosen(rank);
        if (own == nullptr || loop == nullptr || loop->countsFromLateStart() ||
            loop->place.file != own->place.file || loop->place.line != own->place.line) {
            return {};
        }
        shared = {.first = std::max(shared.first, loop->firstWhole()),
                  .last = std::min(shared.last, loop->last() - (loop->exit ? 0 : 1))};
    }
    return shared;
}

/// The restored ranks of a recording each have their own part of the run.
Task<> compareSavedRanks(const LineCounter& counter, QVector<RankId> ranks, LineCounts& counts) {
    if (ranks.size() < 2) {
        counts.visits.doubts << QObject::tr("the ranks are not compared, because only one is restored");
        co_return Unit{};
    }
    TimeSteps& steps = counter.session.timeSteps();
    StepNeeds needs;
    co_await findTimeSteps(steps, ranks, needs);
    const StepSpan shared = sharedStepsOf(counter, ranks);
    if (shared.last < shared.first) {
        counts.visits.doubts << QObject::tr(
            "the ranks are not compared, because no whole time step is known that they all have saved");
        co_return Unit{};
    }
    needs.steps.insert(shared.first);
    needs.steps.insert(shared.last);
    co_await findTimeSteps(steps, ranks, needs);
    std::map<RankId, seek::ScanRange> ranges;
    QVector<int> numbers;
    for (const RankId rank : std::as_const(ranks)) {
        const seek::ScanRange whole;
        ranges[rank] = co_await steps.limit(rank, whole, shared);
        numbers << rank.value();
    }
    std::ranges::sort(numbers);
    counts.shared = co_await countOn(counter, ranks, ranges);
    counts.sharedSteps = QObject::tr("time steps %1 to %2").arg(shared.first).arg(shared.last);
    counts.visits.doubts << counts.shared.doubts
                         << QObject::tr("ranks %1 are compared over the %2, which they all have saved")
                                .arg(rankSetText(numbers), counts.sharedSteps);
    counts.visits.doubts.removeDuplicates();
    co_return Unit{};
}

} // namespace

std::map<quint64, QVector<int>> LineCounts::ranksByCount(int line) const {
    const FileVisits& compared = isPartial ? shared : visits;
    std::map<quint64, QVector<int>> groups;
    if (const auto found = compared.lines.find(line); found != compared.lines.end()) {
        for (const auto& [one, count] : found->second.counts) {
            groups[count] << one.value();
        }
    }
    return groups;
}

// The optimiser merges and moves lines, so their counts can differ between ranks that ran the same.
bool LineCounts::ranksDiffer(int line) const {
    return !visits.lines.at(line).isBlurred && ranksByCount(line).size() > 1;
}

Task<LineCounts> LineCounter::run() const {
    const int all = session.ranks().rankCount();
    const SavedRankApi* saved = session.savedRanks();
    LineCounts counts;
    counts.rank = shown;
    counts.isPartial = saved != nullptr && saved->savedEvents(shown).has_value();
    QVector<RankId> ranks;
    for (int i = 0; i < all && ranks.size() < kMostCountedRanks; ++i) {
        const RankId rank((shown.value() + i) % all);
        if (!counts.isPartial || session.searches().hasSeeker(rank)) {
            ranks << rank;
        }
    }
    if (counts.isPartial) {
        const QVector<RankId> alone(1, shown);
        counts.visits = co_await countOn(*this, alone);
        co_await compareSavedRanks(*this, ranks, counts);
        co_return counts;
    }
    counts.visits = co_await countOn(*this, ranks);
    if (all > kMostCountedRanks) {
        counts.visits.doubts
            << QObject::tr("only %1 ranks are compared; the verb `counts` takes all").arg(kMostCountedRanks);
    }
    co_return counts;
}

} // namespace stopline::app
