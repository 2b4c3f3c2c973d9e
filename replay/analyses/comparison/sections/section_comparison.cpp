#include "replay/analyses/comparison/sections/section_comparison.h"

#include "replay/analyses/comparison/restart/restart_alignment.h"
#include "replay/model/describe/words.h"

namespace stopline::compare {

using namespace Qt::StringLiterals;
using RequestForm = seek::SectionRequest::Form;

namespace {

/// One run of a comparison of sections.
class SectionSide {
  public:
    SectionSide(const VisitedRun& source, QString name) : m_source(source), m_name(std::move(name)) {}

    void readDigests(const Tolerance& tolerance, const std::function<void()>& tick) {
        std::vector<VisitJob> jobs;
        jobs.reserve(std::size_t(m_source.run.rankCount()));
        for (int rank = 0; rank < m_source.run.rankCount(); ++rank) {
            jobs.push_back({RankId(rank),
                            {RequestForm::Digests, std::bit_cast<std::uint64_t>(tolerance.relative),
                             std::bit_cast<std::uint64_t>(tolerance.absolute)}});
        }
        m_source.answer(jobs);
        line = jobs.front().summary;
        for (VisitJob& job : jobs) {
            const bool cut = job.summary.truncated && !job.visits.empty();
            ranks.push_back({{}, cut ? job.visits.back().event : job.reached});
            ranks.back().visits = std::move(job.visits);
            ranks.back().readCalls(m_source.run, job.rank, tick);
            ranks.back().complete = ranks.back().complete && !cut;
            if (job.summary.startsLate) {
                throw CompareError(u"rank %1 of the %2 run has lost the start of its history, so its visits "
                                   u"cannot be counted; raise --log-size or --checkpoint-memory"_s
                                       .arg(QString::number(job.rank.value()), m_name)
                                       .toStdString());
            }
            for (const QString& doubt : job.doubts) {
                m_doubts[doubt] << job.rank.value();
            }
        }
    }

    /// The values of some groups, which must ascend.
    [[nodiscard]] std::vector<SectionPool> readValues(const std::vector<std::size_t>& wanted,
                                                      bool wholeSegments) const {
        std::map<RankId, VisitJob> byRank;
        for (const std::size_t index : wanted) {
            for (const VisitGroup::Share& share : groups[index].shares) {
                auto& marks =
                    byRank.try_emplace(share.rank, share.rank, seek::SectionRequest{RequestForm::Values})
                        .first->second.request.wanted;
                for (const seek::Visit& visit : share.visits) {
                    if (const seek::Mark mark = wholeSegments ? seek::Mark{visit.moment.calls} : visit.moment;
                        marks.empty() || marks.back() != mark) {
                        marks.push_back(mark);
                    }
                }
            }
        }
        std::vector<VisitJob> jobs;
        std::ranges::transform(byRank, std::back_inserter(jobs),
                               [](auto& one) { return std::move(one.second); });
        m_source.answer(jobs);
        std::vector<SectionPool> pools(wanted.size());
        for (VisitJob& job : jobs) {
            auto next = job.visits.begin();
            for (std::size_t i = 0; i < wanted.size(); ++i) {
                const auto share =
                    std::ranges::find(groups[wanted[i]].shares, job.rank, &VisitGroup::Share::rank);
                if (share != groups[wanted[i]].shares.end()) {
                    next = fill(pools[i], *share, {next, job.visits.end()});
                }
            }
        }
        return pools;
    }

    [[nodiscard]] bool isComplete() const { return std::ranges::all_of(ranks, &VisitHistory::complete); }

    void addNotes(QStringList& notes) const {
        for (const auto& [doubt, numbers] : m_doubts) {
            notes << (numbers.size() == 1 ? u"rank %1 of the %2 run %3"_s
                                          : u"each of the ranks %1 of the %2 run %3"_s)
                         .arg(rankSetText(numbers), m_name, doubt);
        }
        QVector<int> absent;
        for (int rank = 0; rank < std::ssize(ranks); ++rank) {
            if (ranks[std::size_t(rank)].visits.empty()) {
                absent << rank;
            }
        }
        if (!absent.isEmpty()) {
            notes << u"in the %1 run, %2 %3 not visited the line"_s.arg(
                m_name, (absent.size() == 1 ? u"rank "_s : u"ranks "_s) + rankSetText(absent),
                absent.size() == 1 ? u"has"_s : u"have"_s);
        }
    }

    seek::VisitSummary line;
    std::vector<VisitHistory> ranks;
    std::vector<VisitGroup> groups;

  private:
    using Visits = std::vector<seek::Visit>::iterator;

    /// Returns the first visit that it has not used.
    [[nodiscard]] Visits fill(SectionPool& pool, const VisitGroup::Share& share,
                              std::pair<Visits, Visits> found) const {
        auto& [next, end] = found;
        for (const seek::Visit& known : share.visits) {
            next = std::find_if(
                next, end, [&](const seek::Visit& one) { return one.moment.calls >= known.moment.calls; });
            if (next == end || next->moment.calls != known.moment.calls ||
                next->value.kind == seek::VisitValue::Kind::Missing) {
                throw CompareError(u"rank %1 of the %2 run makes other visits in a second replay"_s
                                       .arg(QString::number(share.rank.value()), m_name)
                                       .toStdString());
            }
            next->number = known.number;
            pool.add(share.rank, std::move(*next++));
        }
        return next;
    }

    const VisitedRun& m_source;
    QString m_name;
    std::map<QString, QVector<int>> m_doubts;
};

class SectionComparer {
  public:
    SectionComparer(const VisitedRun& good, const VisitedRun& bad, const Options& options,
                    const std::function<void()>& tick)
        : m_goodRun(good.run), m_badRun(bad.run), m_good(good, u"good"_s), m_bad(bad, u"bad"_s),
          m_options(options), m_tick(tick) {}

    SectionReport run(const SectionQuery& query) {
        m_bad.readDigests(m_options.tolerance, m_tick);
        requireVisits(m_bad, u"has not been visited"_s);
        m_good.readDigests(m_options.tolerance, m_tick);
        requireVisits(m_good, u"is not visited in the good run; if the line has moved, add `good LINE`"_s);
        m_report.query = query;
        m_report.line = m_bad.line;
        m_report.ranks = m_badRun.rankCount();
        m_report.goodRanks = m_goodRun.rankCount();
        for (int rank = 0; rank < m_report.ranks; ++rank) {
            m_report.coverage.addRank(RankId(rank));
        }
        dropVisitsBeforeRestart();
        m_report.grouping = query.grouping == VisitGrouping::Auto ? chooseGrouping(m_good.ranks, m_bad.ranks)
                                                                  : query.grouping;
        m_good.groups = groupVisits(m_good.ranks, m_report.grouping);
        m_bad.groups = groupVisits(m_bad.ranks, m_report.grouping);
        findDifference();
        addNotes();
        return std::move(m_report);
    }

  private:
    static constexpr std::uint64_t kMostValues = 1 << 25; ///< of one run that are fetched at once

    static void requireVisits(const SectionSide& side, const QString& complaint) {
        const QString place = siteText({side.line.file, side.line.line, {}});
        const seek::Visit* missing = nullptr;
        for (const VisitHistory& rank : side.ranks) {
            for (const seek::Visit& visit : rank.visits) {
                if (visit.value.kind != seek::VisitValue::Kind::Missing) {
                    return;
                }
                missing = &visit;
            }
        }
        throw CompareError((missing == nullptr
                                ? place + u' ' + complaint
                                : u"the section has no value at %1 (%2); check its bounds, or choose "
                                  u"another line, such as that of a caller"_s.arg(
                                      place, QString::fromStdString(missing->value.text)))
                               .toStdString());
    }

    /// Visits just before the first aligned call stay, as far as both runs have them.
    void dropVisitsBeforeRestart() {
        const auto alignment = alignRestart(
            m_goodRun, m_badRun, RestartRule::parse(m_options.restart).value_or(RestartRule()), m_tick);
        for (std::size_t rank = 0; alignment && rank < m_bad.ranks.size(); ++rank) {
            const AlignedCalls& start = alignment->restart.starts[rank];
            const auto justBefore = [](std::vector<seek::Visit>& visits, const CallSpot& call) {
                return std::ranges::equal_range(visits, call.event.value() - 1, {}, &seek::Visit::event);
            };
            std::vector<seek::Visit>& good = m_good.ranks[rank].visits;
            std::vector<seek::Visit>& bad = m_bad.ranks[rank].visits;
            const auto inGood = justBefore(good, start.good);
            const auto inBad = justBefore(bad, start.bad);
            const std::ptrdiff_t kept = std::min(std::ssize(inGood), std::ssize(inBad));
            good.erase(good.begin(), inGood.end() - kept);
            bad.erase(bad.begin(), inBad.end() - kept);
            m_report.restart = alignment->restart.text();
        }
    }

    /// Rounding errors near the tolerance can make many digests disagree, so the batches grow.
    void findDifference() {
        constexpr std::size_t kLargestBatch = 4096;
        const std::size_t count = std::min(m_good.groups.size(), m_bad.groups.size());
        std::size_t next = 0;
        for (std::size_t most = 1; next < count && !m_report.difference;
             most = std::min(8 * most, kLargestBatch)) {
            std::vector<std::size_t> batch;
            for (std::uint64_t values = 0; next < count && batch.size() < most; ++next) {
                if (isComparable(next) && !m_good.groups[next].digest.agreesWith(m_bad.groups[next].digest)) {
                    values += sizeOf(next);
                    if (values > kMostValues && !batch.empty()) {
                        break;
                    }
                    batch.push_back(next);
                }
            }
            examine(batch);
        }
        for (std::size_t i = 0; i < (m_report.difference ? m_report.difference->number - 1 : count); ++i) {
            m_report.agreeing += isComparable(i) ? 1 : 0;
            m_report.values += isComparable(i) ? m_bad.groups[i].digest.count : 0;
            if (!isComparable(i) && m_skipped++ == 0) {
                m_whySkipped = m_bad.groups[i].whyMissing.empty()
                                   ? m_good.groups[i].whyMissing + " in the good run"
                                   : m_bad.groups[i].whyMissing;
            }
        }
    }

    [[nodiscard]] bool isComparable(std::size_t index) const {
        return m_good.groups[index].whyMissing.empty() && m_bad.groups[index].whyMissing.empty();
    }
    [[nodiscard]] std::uint64_t sizeOf(std::size_t index) const {
        return std::max(m_good.groups[index].digest.count, m_bad.groups[index].digest.count);
    }

    void examine(const std::vector<std::size_t>& batch) {
        if (batch.empty()) {
            return;
        }
        if (sizeOf(batch.front()) > kMostValues) {
            conclude(batch.front(), std::nullopt);
            m_report.notes
                << u"only the digests are known to differ, because the section has more than %1 values; "
                   u"name a smaller one"_s.arg(kMostValues);
            return;
        }
        const bool wholeSegments = m_report.grouping == VisitGrouping::ByCollectives;
        const std::vector<SectionPool> bad = m_bad.readValues(batch, wholeSegments);
        const std::vector<SectionPool> good = m_good.readValues(batch, wholeSegments);
        for (std::size_t i = 0; i < batch.size() && !m_report.difference; ++i) {
            if (auto mismatch = matchSections(good[i], bad[i], m_options.tolerance, m_tick)) {
                conclude(batch[i], std::move(mismatch));
            } else if (m_options.tolerance.exact()) {
                m_unsteady = true;
            }
        }
    }

    void conclude(std::size_t index, std::optional<SectionMismatch> mismatch) {
        m_report.difference = {index + 1, {}, std::move(mismatch)};
        for (const VisitGroup::Share& share : m_bad.groups[index].shares) {
            m_report.difference->visits.emplace(share.rank, share.visits.front());
        }
    }

    void leaveOut(replay::Coverage::Limit limit, const QString& text) {
        m_report.notes << text;
        m_report.coverage.addGap(limit, text);
    }

    void addNotes() {
        using Limit = replay::Coverage::Limit;
        QStringList& notes = m_report.notes;
        const bool inRounds = m_report.grouping == VisitGrouping::ByCollectives;
        const QString noun = inRounds ? u"round"_s : u"visit"_s;
        if (m_report.agreeing == 0 && !m_report.difference) {
            throw CompareError(
                (m_skipped > 0
                     ? u"at each %1, the section has no value on some rank (%2)"_s.arg(
                           noun, QString::fromStdString(m_whySkipped))
                     : u"no %1 of the line has been completed by all ranks of both runs"_s.arg(noun))
                    .toStdString());
        }
        if (inRounds) {
            notes << u"a round has all visits of all ranks and threads between two collectives"_s;
        }
        if (m_skipped > 0) {
            leaveOut(Limit::MissingData,
                     u"not compared: %1 at which the section has no value on some rank (%2)"_s.arg(
                         countText(m_skipped, noun), QString::fromStdString(m_whySkipped)));
        }
        if (m_good.groups.size() != m_bad.groups.size()) {
            leaveOut(Limit::LostEnd,
                     u"the bad run has %1, and the good run %2"_s.arg(countText(m_bad.groups.size(), noun))
                         .arg(m_good.groups.size()));
        } else if (!m_report.difference && !(m_good.isComplete() && m_bad.isComplete())) {
            leaveOut(Limit::LostEnd, u"the comparison ends before the end of the runs"_s);
        }
        if (m_good.line.function != m_bad.line.function) {
            notes << u"in the good run the line is in %1; if it has moved, add `good LINE`"_s.arg(
                QString::fromStdString(m_good.line.function));
        }
        if (m_unsteady) {
            notes << u"the values vary between replays, as they do after a race between threads"_s;
        }
        if (m_report.difference) {
            addNotesOnDifference();
        } else {
            notes << u"values that have only changed places go unnoticed"_s;
        }
        m_bad.addNotes(notes);
        m_good.addNotes(notes);
    }

    void addNotesOnDifference() {
        const std::optional<SectionMismatch>& values = m_report.difference->values;
        if (values && values->good.total != values->bad.total) {
            m_report.notes
                << u"the runs have different numbers of values; if the section includes ghost cells, "
                   u"leave them out"_s;
        }
        if (values && values->rounding > 0) {
            m_report.notes << u"this may be rounding, which a tolerance such as `rtol 1e-9 atol %1` hides"_s
                                  .arg(2 * values->rounding, 0, 'e', 0);
        }
    }

    RunSource& m_goodRun;
    RunSource& m_badRun;
    SectionSide m_good;
    SectionSide m_bad;
    const Options& m_options;
    const std::function<void()>& m_tick;
    SectionReport m_report;
    // For the notes.
    std::size_t m_skipped = 0;
    std::string m_whySkipped;
    bool m_unsteady = false;
};

} // namespace

SectionReport compareSections(const VisitedRun& good, const VisitedRun& bad, const SectionQuery& query,
                              const Options& options, const std::function<void()>& tick) {
    return SectionComparer(good, bad, options, tick).run(query);
}

} // namespace stopline::compare
