#include "replay/analyses/comparison/comparison.h"

#include "replay/analyses/comparison/collective_comparer.h"
#include "replay/analyses/comparison/message_comparer.h"
#include "replay/analyses/comparison/recorded_run.h"
#include "replay/analyses/comparison/restart/restart_alignment.h"
#include "replay/analyses/comparison/short_list.h"
#include "replay/analyses/comparison/site_results.h"
#include "replay/model/describe/words.h"

#include <QFile>

#include <queue>

namespace stopline::compare {

using namespace Qt::StringLiterals;

namespace {

/// One pass over two runs.
class Comparison {
  public:
    Comparison(RunSource& good, RunSource& bad, const Options& options, Noise& noise, bool learns,
               Progress progress, const std::vector<RankAlignment>& alignment = {})
        : m_good(good), m_bad(bad), m_options(options), m_progress(std::move(progress)),
          m_judge(options, noise, learns, bad, [this] { m_progress(m_percent); }) {
        if (good.rankCount() != bad.rankCount()) {
            m_bySite.emplace(good, bad, options.ignored, [this] { tick(); });
        }
        for (int number = 0; number < bad.rankCount(); ++number) {
            const RankId id(number);
            const RankAlignment own = alignment.empty() ? RankAlignment() : alignment[std::size_t(number)];
            m_ranks.push_back(
                std::unique_ptr<Rank>(new Rank{id, {bad, id, options.ignored, own.skippedBad}}));
            if (!m_bySite) {
                m_ranks.back()->reference.emplace(good, id, options.ignored, own);
            }
        }
    }

    Report run() {
        for (const auto& rank : m_ranks) {
            schedule(*rank);
        }
        while (!m_due.empty() || !m_waiting.empty()) {
            const bool forced = m_due.empty();
            const Turn turn = forced ? hopelessTurn() : m_due.top();
            Rank& rank = rankOf(turn.second);
            if (forced) {
                m_waiting.erase(turn);
            } else {
                m_due.pop();
            }
            if (forced || isReady(rank)) {
                step(rank, rank.reader.take());
                schedule(rank);
            } else {
                m_waiting.insert(turnOf(rank));
            }
            tick();
        }
        m_messages.finish();
        m_collectives.finish();
        addNotes();
        Report report = m_judge.finish();
        report.coverage = m_coverage;
        for (const auto& rank : m_ranks) {
            if (report.comparedAnything()) {
                report.coverage.addRank(rank->id);
            }
        }
        return report;
    }

  private:
    struct Rank {
        RankId id;
        OperationReader reader;
        std::optional<ReferenceRank> reference = {};
        bool departed = false; ///< its calls no longer correspond to those of the good run
        std::uint64_t time = 0;
        // For different rank counts.
        std::map<SiteResults::SiteId, std::uint64_t> comparableCalls = {};
        std::map<std::pair<std::uint64_t, std::uint64_t>, SiteResults::Counterpart> counterparts = {};

        [[nodiscard]] ReferenceRank* comparedWith() { return reference && !departed ? &*reference : nullptr; }
    };
    using Turn = std::pair<TimeNs, RankId>;

    Rank& rankOf(RankId id) { return *m_ranks[std::size_t(id.value())]; }
    static Turn turnOf(Rank& rank) { return {rank.reader.peek()->time, rank.id}; }

    void tick() {
        if (++m_steps % 4096 != 0) {
            return;
        }
        std::uint64_t read = 0;
        for (const auto& rank : m_ranks) {
            read += rank->reader.eventsRead();
        }
        m_percent =
            int(std::min<std::uint64_t>(100 * read / std::max<std::uint64_t>(m_bad.eventCount(), 1), 99));
        m_progress(m_percent);
    }

    void schedule(Rank& rank) {
        if (rank.reader.peek() != nullptr) {
            m_due.push(turnOf(rank));
        } else {
            end(rank);
        }
    }

    void wake(int number) {
        if (number >= 0 && number < std::ssize(m_ranks)) {
            if (Rank& rank = rankOf(RankId(number));
                rank.reader.peek() != nullptr && m_waiting.erase(turnOf(rank)) != 0) {
                m_due.push(turnOf(rank));
            }
        }
    }

    bool isReady(Rank& rank) const {
        const Operation& next = *rank.reader.peek();
        switch (next.key.kind) {
        case Operation::Kind::Delivery:
            return m_messages.hasSendFor(rank.id, next);
        case Operation::Kind::Result:
            return m_collectives.canComplete(next);
        default:
            return true;
        }
    }

    /// If all ranks wait, one waits for a call that is not in the recording. Times are too coarse to tell
    /// which, and a delivery that overtook its send would shift all later pairs of its channel.
    Turn hopelessTurn() {
        const auto hasEnded = [this](int number) {
            return number < 0 || number >= std::ssize(m_ranks) ||
                   rankOf(RankId(number)).reader.peek() == nullptr;
        };
        std::optional<Turn> inCollective;
        for (const Turn& turn : m_waiting) {
            const Operation& next = *rankOf(turn.second).reader.peek();
            if (next.key.kind != Operation::Kind::Delivery) {
                inCollective = inCollective.value_or(turn);
            } else if (hasEnded(next.key.peer)) {
                return turn;
            }
        }
        return inCollective.value_or(*m_waiting.begin());
    }

    void step(Rank& rank, Operation operation) {
        if (operation.isStarted()) {
            start(rank, std::move(operation));
        } else if (operation.key.kind == Operation::Kind::Delivery) {
            rank.time = std::max(
                rank.time, m_messages.deliver(rank.id, operation, rank.reader.source(), rank.comparedWith()));
        } else if (operation.key.kind == Operation::Kind::Result) {
            rank.time = std::max(rank.time, complete(rank, operation));
        } else {
            compareInput(rank, std::move(operation));
        }
    }

    void start(Rank& rank, Operation operation) {
        using Kind = Operation::Kind;
        const Operation::Key key = operation.key;
        const trace::CommInfo& comm = *operation.comm;
        StartedPair pair{
            rank.id, std::move(operation), {}, rank.time + 1, !m_judge.hasReceivedDifference(rank.id)};
        rank.time += key.kind == Kind::Receive ? 0 : 1;
        if (ReferenceRank* reference = pair.bad.skipped ? nullptr : rank.comparedWith()) {
            pair.good = reference->takeStarted(pair.bad, rank.reader.dependsOnTiming());
            if (!pair.good && !pair.bad.ignored()) {
                depart(rank, pair);
            } else if (pair.good) {
                RankSpread& spread = m_judge.report().ranks.at(std::size_t(rank.id.value()));
                spread.lastPaired = EventIndex(pair.bad.call.event);
                spread.lastPairedGood = EventIndex(pair.good->call.event);
            }
        } else if (m_bySite) {
            findCounterpart(rank, pair.bad);
        }
        if (key.kind == Kind::Send) {
            m_messages.send(std::move(pair));
            wake(key.peer);
        } else if (key.kind == Kind::Collective) {
            if (m_collectives.arrive(std::move(pair))) {
                std::ranges::for_each(comm.members, [this](int member) { wake(member); });
                std::ranges::for_each(comm.remote, [this](int member) { wake(member); });
            }
        } else if (key.kind == Kind::Other && pair.good && !pair.ignored()) {
            m_judge.report().messages += pair.bad.blocks.empty() ? 0 : 1;
            if (pair.bad.bytes != pair.good->bytes) {
                if (m_judge.sizeCounts(pair.good->call)) {
                    m_judge.add(pair.difference(Difference::Kind::Size));
                }
            } else if (pair.sendsOtherData() && m_judge.hashCounts(pair.fields(), pair.good->call)) {
                m_judge.add(pair.difference(Difference::Kind::Data));
            }
        }
    }

    void depart(Rank& rank, StartedPair pair) {
        rank.departed = true;
        const Operation* expected = rank.reference->nextStarted();
        if (expected == nullptr && rank.reference->reader().hasThreads()) {
            m_threaded << rank.id.value();
            return;
        }
        if (rank.reference->mayBeCutOff(pair.bad, rank.reader.dependsOnTiming())) {
            m_cutOff << rank.id.value();
            return;
        }
        if (expected != nullptr) {
            pair.good = *expected;
        }
        Difference difference = pair.difference(Difference::Kind::Call);
        difference.senders.clear();
        difference.dependsOnTiming =
            rank.reader.dependsOnTiming() || rank.reference->reader().dependsOnTiming();
        m_judge.add(difference);
        m_departed << rank.id.value();
    }

    void end(Rank& rank) {
        const Operation* expected = rank.comparedWith() != nullptr ? rank.reference->nextStarted() : nullptr;
        const RankEnding ending = m_bad.ending(rank.id);
        if (rank.reader.hasThreads()) {
            m_threaded << rank.id.value();
        } else if (expected != nullptr && ending == RankEnding::CutOff) {
            m_cutOff << rank.id.value();
        } else if (expected != nullptr && ending == RankEnding::Unfinished) {
            m_unfinished << rank.id.value();
        } else if (expected != nullptr) {
            // The launcher kills the other ranks of a job that fails, at any point.
            Difference difference{
                Difference::Kind::End, ending == RankEnding::FailedFirst ? rank.time + 1 : UINT64_MAX,
                CallSpot::of(rank.id, rank.reader.lastCall()), CallSpot::of(rank.id, expected->call)};
            difference.callText = functionText(difference.call.function);
            difference.goodText = operationText(*expected);
            difference.independent = !m_judge.hasReceivedDifference(rank.id);
            m_judge.add(difference);
        }
    }

    void findCounterpart(Rank& rank, const Operation& operation) {
        const auto holder = resultHolder(operation, m_bad.rankCount());
        if (!holder) {
            m_skippedMessages += operation.key.kind == Operation::Kind::Send ? 1 : 0;
            if (operation.movement != trace::Movement::None && !operation.ignored()) {
                m_skippedSites.insert(functionText(operation.call.function) + u" at "_s +
                                      siteText(operation.call.site->text));
            }
            return;
        }
        const std::uint64_t number = ++rank.comparableCalls[SiteResults::idOf(operation)];
        if (auto found = holder == rank.id ? m_bySite->take(operation, number) : std::nullopt) {
            rank.counterparts.emplace(std::pair(operation.key.comm, operation.ordinal), *std::move(found));
        }
    }

    std::uint64_t complete(Rank& rank, const Operation& result) {
        std::optional<SiteResults::Counterpart> good;
        const StartedPair* member = m_collectives.memberOf(rank.id, result);
        if (auto found = rank.counterparts.extract({result.key.comm, result.ordinal})) {
            good = std::move(found.mapped());
        } else if (rank.comparedWith() != nullptr && member != nullptr && member->good) {
            Operation::Key key = result.key;
            key.name = member->good->ordinal;
            if (auto taken = rank.reference->takeData(key)) {
                m_unloggedResults += taken->blocks.empty() != result.blocks.empty() ? 1 : 0;
                good = {rank.id, *std::move(taken), &rank.reference->reader().source()};
            }
        }
        if (!good) {
            return m_collectives.complete(rank.id, result, rank.reader.source(), nullptr);
        }
        const CollectiveComparer::GoodResult counterpart{good->rank, good->result, *good->source};
        return m_collectives.complete(rank.id, result, rank.reader.source(), &counterpart);
    }

    void compareInput(Rank& rank, Operation input) {
        auto good = rank.comparedWith() != nullptr && !input.skipped ? rank.reference->takeData(input.key)
                                                                     : std::nullopt;
        const StartedPair pair{rank.id, std::move(input), std::move(good), ++rank.time,
                               !m_judge.hasReceivedDifference(rank.id)};
        if (!pair.sendsOtherData() || pair.ignored()) {
            return;
        }
        const auto values =
            m_judge.compare({rank.reference->reader().source(), pair.good->blocks},
                            {rank.reader.source(), pair.bad.blocks}, pair.fields(), pair.good->call);
        if (values) {
            Difference difference = pair.difference(Difference::Kind::Value);
            difference.callText += u" delivers data from a file or window";
            difference.values = values;
            difference.senders.clear();
            difference.receiver = difference.call;
            difference.delivery = EventIndex(pair.bad.event);
            m_judge.add(difference);
            m_judge.addDelivery(difference);
        }
    }

    void addNotes() {
        using Limit = replay::Coverage::Limit;
        QStringList& notes = m_judge.report().notes;
        const auto leaveOut = [this, &notes](Limit limit, const QString& text) {
            notes << text;
            m_coverage.addGap(limit, text);
        };
        const auto aboutRanks = [&leaveOut](Limit limit, const QVector<int>& ranks, const QString& text) {
            if (!ranks.isEmpty()) {
                leaveOut(limit,
                         text.arg((ranks.size() == 1 ? u"rank "_s : u"ranks "_s) + rankSetText(ranks)));
            }
        };
        if (m_bySite) {
            m_judge.report().sameRanks = false;
            leaveOut(
                Limit::Skipped,
                u"the good run has %1 and the bad run %2, so only the results of %3 over all ranks were compared"_s
                    .arg(countText(quint64(m_good.rankCount()), u"rank"_s),
                         QString::number(m_bad.rankCount()),
                         m_bySite->comparesBroadcasts() ? u"reductions, gathers and broadcasts"_s
                                                        : u"reductions and gathers"_s));
            if (m_skippedMessages > 0) {
                leaveOut(Limit::Skipped, u"not compared: %1"_s.arg(
                                             countText(m_skippedMessages, u"point-to-point message"_s)));
            }
            if (!m_skippedSites.empty()) {
                leaveOut(Limit::Skipped,
                         u"not compared: "_s + shortListText({m_skippedSites.begin(), m_skippedSites.end()}));
            }
            notes << m_bySite->notes();
        }
        if (const auto& resized = m_collectives.resized(); !resized.empty()) {
            leaveOut(Limit::Skipped, u"not compared: %1, whose result has another size"_s.arg(
                                         shortListText({resized.begin(), resized.end()})));
        }
        aboutRanks(Limit::Skipped, m_departed, u"the comparison of %1 ends at the first differing call"_s);
        aboutRanks(Limit::Skipped, m_threaded,
                   u"the comparison of %1 ends at the first MPI call outside the main thread"_s);
        aboutRanks(Limit::LostEnd, m_cutOff, u"the comparison of %1 ends where a recording is cut off"_s);
        aboutRanks(Limit::LostEnd, m_unfinished, u"the good run goes on beyond the present place of %1"_s);
        if (const std::uint64_t count = m_messages.unlogged() + m_unloggedResults; count > 0) {
            leaveOut(Limit::MissingData, u"not compared: the data of %1, which a data log lacks"_s.arg(
                                             countText(count, u"call"_s)));
        }
        for (const QString& rule : m_options.ignored) {
            if (std::ranges::none_of(m_ranks, [&rule](const auto& rank) {
                    return rank->reader.hasSiteNamed(rule) ||
                           (rank->reference && rank->reference->reader().hasSiteNamed(rule));
                })) {
                notes << u"there is no MPI call to ignore at `%1`"_s.arg(rule);
            }
        }
    }

    RunSource& m_good;
    RunSource& m_bad;
    const Options& m_options;
    Progress m_progress;
    int m_percent = 0;
    std::uint64_t m_steps = 0;
    Judge m_judge;
    MessageComparer m_messages{m_judge};
    CollectiveComparer m_collectives{m_judge};
    std::optional<SiteResults> m_bySite;
    std::vector<std::unique_ptr<Rank>> m_ranks;
    std::priority_queue<Turn, std::vector<Turn>, std::greater<>> m_due;
    std::set<Turn> m_waiting;
    // For the notes.
    replay::Coverage m_coverage;
    QVector<int> m_departed;
    QVector<int> m_threaded;
    QVector<int> m_unfinished;
    QVector<int> m_cutOff;
    std::uint64_t m_skippedMessages = 0;
    std::uint64_t m_unloggedResults = 0;
    std::set<QString> m_skippedSites;
};

/// Ghost cells that no one reads are sent with other contents just after a restart.
bool hasOnlyPassingDifferences(const Report& report, const RestartAlignment& alignment) {
    const auto isInMessage = [](const Difference& one) {
        const trace::CallClass type = trace::functionClass(one.call.function);
        return one.kind == Difference::Kind::Value && !one.reduction &&
               (type == trace::CallClass::Send || type == trace::CallClass::Isend ||
                type == trace::CallClass::Sendrecv || type == trace::CallClass::Start);
    };
    const auto endsEarly = [](const RankSpread& spread, const RankAlignment& rank) {
        return spread.lastSent.value() == 0 || spread.lastSent.value() < rank.middleEvent;
    };
    return !report.differences.empty() && alignment.restart.basis != RestartBasis::Stated &&
           std::ranges::all_of(report.differences, isInMessage) &&
           std::ranges::equal(report.ranks, alignment.ranks, endsEarly);
}

Report compareAligned(RunSource& good, RunSource& bad, const Options& options, Noise& noise,
                      const Progress& progress) {
    const std::function<void()> tick = [&progress, steps = 0U]() mutable {
        if (++steps % 4096 == 0) {
            progress(0);
        }
    };
    const auto alignment =
        alignRestart(good, bad, RestartRule::parse(options.restart).value_or(RestartRule()), tick);
    if (!alignment) {
        return Comparison(good, bad, options, noise, false, progress).run();
    }
    Report report = Comparison(good, bad, options, noise, false, progress, alignment->ranks).run();
    report.restart = alignment->restart;
    report.notes = alignment->notes + report.notes;
    if (const AlignedCalls& start = alignment->restart.start();
        hasOnlyPassingDifferences(report, *alignment)) {
        report.notes.prepend(
            u"some messages differ just after the restart, as unused ghost cells do, but no later data does. "
            u"The first is from %1. `restart %2:%3=%4` lists them"_s.arg(
                report.differences.front().headline(), siteText(start.bad.site),
                QString::number(start.bad.iteration), QString::number(start.good.iteration)));
        report.differences.clear();
        for (RankSpread& spread : report.ranks) {
            spread = {.lastPaired = spread.lastPaired, .lastPairedGood = spread.lastPairedGood};
        }
    }
    const auto agreesInLoop = [](const RankSpread& spread, const RankAlignment& rank) {
        return spread.firstSent.value() == 0 || spread.firstSent.value() > rank.loopEnd;
    };
    if (!report.differences.empty() && std::ranges::equal(report.ranks, alignment->ranks, agreesInLoop)) {
        report.notes.prepend(u"all iterations agree. The differences come after them, where programs report "
                             u"timings and totals of their own run; `ignore` skips such calls"_s);
    }
    for (Difference& difference : report.differences) {
        difference.restarted = true;
    }
    return report;
}

} // namespace

Report compareRuns(RunSource& good, RunSource* second, RunSource& bad, const Options& options,
                   const Progress& progress) {
    Noise noise;
    if (second == nullptr) {
        return compareAligned(good, bad, options, noise, progress);
    }
    const Report learned =
        Comparison(good, *second, options, noise, true, [&](int percent) { progress(percent / 2); }).run();
    Report report =
        compareAligned(good, bad, options, noise, [&](int percent) { progress(50 + percent / 2); });
    if (!learned.differences.empty()) {
        report.notes << u"the two good runs make different calls (%1), so later noise is unknown"_s.arg(
            learned.differences.front().headline());
    }
    return report;
}

Report compareWithReference(RunSource& bad, const Options& options, const Progress& progress) {
    RecordedRun good(QFile::encodeName(options.reference).toStdString());
    std::optional<RecordedRun> second;
    if (!options.noise.isEmpty()) {
        second.emplace(QFile::encodeName(options.noise).toStdString());
    }
    Report report = compareRuns(good, second ? &*second : nullptr, bad, options, progress);
    for (const RunSource* run : std::initializer_list<RunSource*>{&good, second ? &*second : nullptr, &bad}) {
        for (const std::string& text : run != nullptr ? run->damage() : std::vector<std::string>()) {
            report.warnings << QString::fromStdString(text);
        }
    }
    report.warnings.removeDuplicates();
    if (!report.warnings.isEmpty()) {
        report.coverage.addGap(replay::Coverage::Limit::MissingData, u"a recording is damaged"_s);
    }
    return report;
}

} // namespace stopline::compare
