#include "replay/analyses/comparison/restart/restart_alignment.h"

#include "replay/analyses/comparison/restart/restart_anchor.h"
#include "replay/analyses/comparison/restart/restart_inputs.h"
#include "replay/model/describe/words.h"

#include <set>

namespace stopline::compare {

using namespace Qt::StringLiterals;

namespace {

class RestartAligner {
  public:
    RestartAligner(RunSource& good, RunSource& bad, const std::function<void()>& tick)
        : m_good(good), m_bad(bad), m_tick(tick), m_aligned(std::size_t(bad.rankCount())) {
        m_result.ranks.resize(m_aligned.size());
        m_result.restart.starts.resize(m_aligned.size());
    }

    /// Asks up to `most` ranks in turn, until one has an anchor.
    bool lead(int most, const std::function<std::optional<RestartAnchor>(const SequencePair&)>& anchorOf) {
        const int count = std::min(most, m_bad.rankCount());
        for (int i = 0; i < count; ++i) {
            const auto runs =
                SequencePair::read(m_good, m_bad, RankId(i * m_bad.rankCount() / count), m_tick);
            if (const auto anchor = anchorOf(runs)) {
                m_result.restart.basis = anchor->basis;
                m_result.restart.ambiguous = anchor->ambiguous;
                adopt(runs, anchor->match);
                return true;
            }
        }
        return false;
    }

    RestartAlignment alignOthers() {
        while (!m_hints.empty()) {
            const auto next = m_hints.extract(m_hints.begin());
            follow(SequencePair::read(m_good, m_bad, RankId(next.key()), m_tick), next.mapped());
        }
        QVector<int> apart;
        for (int rank = 0; rank < m_bad.rankCount(); ++rank) {
            if (!m_aligned[std::size_t(rank)]) {
                apart << rank;
                const auto runs = SequencePair::read(m_good, m_bad, RankId(rank), m_tick);
                m_result.ranks[std::size_t(rank)] = {std::vector(runs.good.calls.size(), true),
                                                     std::vector(runs.bad.calls.size(), true)};
            }
        }
        addNotes(apart);
        return std::move(m_result);
    }

  private:
    using Hints = std::vector<std::pair<Meeting, Meeting>>; ///< of the bad run, and of the good one

    void follow(const SequencePair& runs, const Hints& hints) {
        for (const auto& [inBad, inGood] : hints) {
            const auto bad = std::ranges::find(runs.bad.calls, inBad, &SequencedCall::meeting);
            const auto good = std::ranges::find(runs.good.calls, inGood, &SequencedCall::meeting);
            if (bad != runs.bad.calls.end() && good != runs.good.calls.end() && bad->token == good->token) {
                adopt(runs, matchSequences(runs, {std::size_t(bad - runs.bad.calls.begin()),
                                                  std::size_t(good - runs.good.calls.begin())}));
                return;
            }
        }
    }

    void adopt(const SequencePair& runs, SequenceMatch match) {
        const auto isOfSetup = [&match](CallPair pair) { return pair.bad < match.endOfSetup; };
        if (!isOfSetup(match.pairs.back())) {
            std::erase_if(match.pairs, isOfSetup);
        }
        const auto index = std::size_t(runs.rank.value());
        const bool open = match.end == SequenceMatch::End::Open;
        RankAlignment& rank = m_result.ranks[index];
        rank.skippedGood.assign(open ? match.rest.good : runs.good.calls.size(), true);
        rank.skippedBad.assign(open ? match.rest.bad : runs.bad.calls.size(), true);
        rank.middleEvent = runs.bad.calls[match.pairs[match.pairs.size() / 2].bad].call.event;
        m_aligned[index] = true;
        for (const CallPair pair : match.pairs) {
            const SequencedCall& bad = runs.bad.calls[pair.bad];
            const SequencedCall& good = runs.good.calls[pair.good];
            rank.skippedBad[pair.bad] = false;
            rank.skippedGood.resize(std::max(rank.skippedGood.size(), pair.good + 1));
            rank.skippedGood[pair.good] = false;
            rank.loopEnd = bad.call.iteration != good.call.iteration ? bad.call.event : rank.loopEnd;
            if (bad.comm->id != good.comm->id) {
                rank.goodComms[bad.comm->id] = good.comm->id;
            }
        }
        // If the match breaks off within the loop, the remaining iterations have no counterpart.
        if (open && std::ranges::max(runs.tokenCounts(runs.bad, match.rest.bad)) > 1) {
            rank.loopEnd = UINT64_MAX;
        }
        addHints(runs, match);
        const auto spots = [&runs](CallPair pair) {
            return AlignedCalls{CallSpot::of(runs.rank, runs.bad.calls[pair.bad].call),
                                CallSpot::of(runs.rank, runs.good.calls[pair.good].call)};
        };
        m_result.restart.starts[index] = spots(match.pairs.front());
        collectGaps(runs.good, rank.skippedGood, match.pairs.front().good, match.pairs.back().good,
                    m_onlyGood);
        collectGaps(runs.bad, rank.skippedBad, match.pairs.front().bad, match.pairs.back().bad, m_onlyBad);
        if (!open) {
            m_ends.emplace(index, std::pair(match.end, spots(match.pairs.back())));
        }
    }

    /// The first pairs can be chance matches of the set-up, so some later ones are passed on as well.
    void addHints(const SequencePair& runs, const SequenceMatch& match) {
        constexpr std::size_t kMostHints = 8;
        std::map<int, std::size_t> seen; // meetings, by peer
        std::map<const trace::CommInfo*, std::size_t> collectives;
        for (const CallPair pair : match.pairs) {
            const SequencedCall& bad = runs.bad.calls[pair.bad];
            const Meeting& meeting = bad.meeting;
            const auto offer = [&](int peer) {
                if (peer >= 0 && peer < m_bad.rankCount() && !m_aligned[std::size_t(peer)] &&
                    m_hints[peer].size() < kMostHints) {
                    m_hints[peer].emplace_back(meeting, runs.good.calls[pair.good].meeting);
                }
            };
            const int peer = meeting.sender == runs.rank.value() ? meeting.receiver : meeting.sender;
            if (meeting.ordinal == 0) {
                continue;
            }
            if (peer != kNoPeer && std::has_single_bit(++seen[peer])) {
                offer(peer);
            } else if (peer == kNoPeer && std::has_single_bit(++collectives[bad.comm])) {
                std::ranges::for_each(bad.comm->members, offer);
                std::ranges::for_each(bad.comm->remote, offer);
            }
        }
    }

    static void collectGaps(const CallSequence& run, const std::vector<bool>& skipped, std::size_t first,
                            std::size_t last, std::set<QString>& sites) {
        for (std::size_t i = first; i < last; ++i) {
            if (skipped[i]) {
                sites.insert(siteText(run.calls[i].call.site->text));
            }
        }
    }

    void addNotes(const QVector<int>& apart) {
        constexpr qsizetype kMostSites = 6;
        for (const auto& [sites, which] :
             {std::pair(&m_onlyGood, u"good"_s), std::pair(&m_onlyBad, u"bad"_s)}) {
            const QStringList list(sites->begin(), sites->end());
            if (!list.isEmpty()) {
                m_result.notes << u"not compared: calls that only the %1 run makes, at %2%3"_s.arg(
                    which, list.mid(0, kMostSites).join(u", "),
                    list.size() > kMostSites ? u" and %1 more lines"_s.arg(list.size() - kMostSites)
                                             : QString());
            }
        }
        if (!m_ends.empty()) {
            const auto& [end, last] = m_ends.begin()->second;
            m_result.notes << u"the %1 run makes further iterations, so the comparison ends where %2"_s.arg(
                end == SequenceMatch::End::GoodGoesOn ? u"good"_s : u"bad"_s, last.text());
        }
        if (!apart.isEmpty()) {
            m_result.notes << u"not compared: %1 %2, for which no iteration could be aligned"_s.arg(
                apart.size() == 1 ? u"rank"_s : u"ranks"_s, rankSetText(apart));
        }
    }

    RunSource& m_good;
    RunSource& m_bad;
    const std::function<void()>& m_tick;
    std::vector<bool> m_aligned;
    std::map<int, Hints> m_hints; ///< for ranks that are not aligned
    RestartAlignment m_result;
    // For the notes.
    std::set<QString> m_onlyGood;
    std::set<QString> m_onlyBad;
    std::map<std::size_t, std::pair<SequenceMatch::End, AlignedCalls>> m_ends; ///< by rank
};

} // namespace

std::optional<RestartAlignment> alignRestart(RunSource& good, RunSource& bad, const RestartRule& rule,
                                             const std::function<void()>& tick) {
    using Kind = RestartRule::Kind;
    constexpr int kRanksAsked = 4;
    const bool stated = rule.kind == Kind::End || rule.kind == Kind::Stated;
    if (good.rankCount() != bad.rankCount() && stated) {
        throw CompareError("a restart can be aligned only with a run that has as many ranks");
    }
    if (good.rankCount() != bad.rankCount() || rule.kind == Kind::None) {
        return std::nullopt;
    }
    RestartAligner aligner(good, bad, tick);
    if (rule.kind == Kind::End && !aligner.lead(kRanksAsked, anchorByEnds)) {
        throw CompareError(
            "the ends of the runs cannot be aligned: both must reach MPI_Finalize, and the bad "
            "run must have fewer iterations. Give `restart FILE:LINE=N`");
    }
    if (rule.kind == Kind::Stated && !aligner.lead(bad.rankCount(), [&rule](const SequencePair& runs) {
            return anchorByRule(runs, rule);
        })) {
        throw CompareError("the restart cannot be aligned: the bad run has no MPI call at " +
                           rule.site.toStdString());
    }
    if (!stated) {
        const RestartInput input = restartInputOf(good, bad, tick);
        const auto byNearData = [&tick](const SequencePair& runs) { return anchorByNearData(runs, tick); };
        if (input == RestartInput::None ||
            !(aligner.lead(kRanksAsked, anchorByEqualData) || aligner.lead(kRanksAsked, byNearData) ||
              (input == RestartInput::Extra && aligner.lead(1, anchorByEnds)))) {
            return std::nullopt;
        }
    }
    return aligner.alignOthers();
}

} // namespace stopline::compare
