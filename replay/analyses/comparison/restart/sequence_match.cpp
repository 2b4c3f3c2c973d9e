#include "replay/analyses/comparison/restart/sequence_match.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <numeric>

namespace stopline::compare {

namespace {

/// The calls of one run, with their order for this match.
class MatchSide {
  public:
    explicit MatchSide(const CallSequence& run) : m_run(run), m_order(run.calls.size()) {
        std::iota(m_order.begin(), m_order.end(), 0);
    }

    [[nodiscard]] std::size_t size() const { return m_order.size(); }
    [[nodiscard]] std::size_t indexAt(std::size_t position) const { return m_order[position]; }
    [[nodiscard]] const SequencedCall& operator[](std::size_t position) const {
        return m_run.calls[m_order[position]];
    }
    /// The first position from `from` on that has the token, or the size.
    [[nodiscard]] std::size_t find(std::uint32_t token, std::size_t from) const {
        while (from < size() && (*this)[from].token != token) {
            ++from;
        }
        return from;
    }
    /// Brings a call with the token to the position, from before the next blocking collective.
    bool advance(std::uint32_t token, std::size_t position) {
        constexpr std::size_t kFurthest = 256;
        for (std::size_t at = position; at < std::min(size(), position + kFurthest) && !(*this)[at].blocksAll;
             ++at) {
            if ((*this)[at].token == token) {
                const auto first = m_order.begin() + std::ptrdiff_t(position);
                std::rotate(first, first + std::ptrdiff_t(at - position),
                            first + std::ptrdiff_t(at - position + 1));
                return true;
            }
        }
        return false;
    }

  private:
    const CallSequence& m_run;
    std::vector<std::uint32_t> m_order;
};

class SequenceMatcher {
  public:
    SequenceMatcher(const SequencePair& runs, CallPair anchor)
        : m_runs(runs), m_bad(runs.bad), m_good(runs.good), m_at(anchor) {
        const auto inBad = runs.tokenCounts(runs.bad, anchor.bad);
        const auto inGood = runs.tokenCounts(runs.good, anchor.good);
        const auto allInGood = runs.tokenCounts(runs.good);
        const auto weight = [&](std::size_t token) {
            return std::pair(std::min(inBad[token], inGood[token]), allInGood[token]);
        };
        for (std::uint32_t token = 0; token < runs.tokens; ++token) {
            m_beat = weight(token) > weight(m_beat) ? token : m_beat;
        }
        for (std::uint32_t token = 0; token < runs.tokens; ++token) {
            m_regular.push_back(weight(token).first > 0 && 2 * allInGood[token] > allInGood[m_beat]);
        }
    }

    SequenceMatch run() {
        while (m_at.bad > 0 && m_at.good > 0 && m_bad[m_at.bad - 1].token == m_good[m_at.good - 1].token) {
            m_at = {m_at.bad - 1, m_at.good - 1};
        }
        const std::size_t firstGood = m_at.good;
        const bool anyOrder = m_runs.bad.reader->dependsOnTiming() || m_runs.good.reader->dependsOnTiming();
        while (m_at.bad < m_bad.size() && m_at.good < m_good.size()) {
            const std::uint32_t token = m_bad[m_at.bad].token;
            if (token == m_good[m_at.good].token || (anyOrder && m_good.advance(token, m_at.good))) {
                m_match.pairs.push_back({m_at.bad++, m_good.indexAt(m_at.good++)});
            } else if (!passSetup(firstGood) && !passGap()) {
                break;
            }
        }
        m_match.rest = m_at;
        if (m_match.end != SequenceMatch::End::Open) {
            std::ranges::reverse(m_match.pairs);
            dropLookalikes(m_match.end == SequenceMatch::End::GoodGoesOn ? m_good[m_at.good].token
                                                                         : m_bad[m_at.bad].token);
            std::ranges::reverse(m_match.pairs);
        }
        if (firstGood > 0 && m_match.endOfSetup == 0) {
            dropLookalikes(m_good[firstGood - 1].token);
        }
        return std::move(m_match);
    }

  private:
    /// The set-up of a restart can repeat an exchange of the last saved step. It is known by a call that
    /// follows: the good run has made that before `firstGood` only. Both runs then go on with their next
    /// such exchange. False if this is not the case.
    bool passSetup(std::size_t firstGood) {
        if (m_match.pairs.empty() || m_match.endOfSetup != 0) {
            return false;
        }
        const CallPair first = m_match.pairs.front();
        const std::uint32_t token = m_bad[first.bad].token;
        const CallPair next{m_bad.find(token, m_at.bad), m_good.find(token, m_at.good)};
        if (next.bad == m_bad.size() || next.good == m_good.size() ||
            m_bad.find(token, first.bad + 1) < m_at.bad) {
            return false;
        }
        for (std::size_t at = m_at.bad; at < next.bad; ++at) {
            const std::uint32_t own = m_bad[at].token;
            if (m_good.find(own, 0) < firstGood && m_good.find(own, firstGood) == m_good.size() &&
                m_bad.find(own, next.bad) == m_bad.size()) {
                m_at = next;
                m_match.endOfSetup = next.bad;
                return true;
            }
        }
        return false;
    }

    /// At a mismatch. False if the match ends here.
    bool passGap() {
        const bool badLeaves = m_bad.find(m_beat, m_at.bad) == m_bad.size();
        const bool goodLeaves = m_good.find(m_beat, m_at.good) == m_good.size();
        if (badLeaves != goodLeaves) {
            noteEnd(badLeaves);
            return false;
        }
        if (const auto next =
                findResumption({nextRegular(m_bad, m_at.bad), nextRegular(m_good, m_at.good)}, false)) {
            m_at = *next;
            return true;
        }
        if (const auto next = findResumption({m_bad.size(), m_good.size()}, true)) {
            m_at = *next;
            return true;
        }
        // The last calls of a run can use the loop's helpers, but they lack some call of the loop.
        const bool goodLoops = hasBeenPaired(m_good[m_at.good].token) &&
                               m_bad.find(m_good[m_at.good].token, m_at.bad) == m_bad.size();
        const bool badLoops = hasBeenPaired(m_bad[m_at.bad].token) &&
                              m_good.find(m_bad[m_at.bad].token, m_at.good) == m_good.size();
        if (goodLoops != badLoops) {
            noteEnd(goodLoops);
        }
        return false;
    }

    [[nodiscard]] std::size_t nextRegular(const MatchSide& side, std::size_t from) const {
        while (from < side.size() && !m_regular[side[from].token]) {
            ++from;
        }
        return from;
    }

    void noteEnd(bool badLeaves) {
        if ((badLeaves ? m_runs.bad : m_runs.good).isComplete()) { // and has not aborted
            m_match.end = badLeaves ? SequenceMatch::End::GoodGoesOn : SequenceMatch::End::BadGoesOn;
        }
    }

    [[nodiscard]] bool hasBeenPaired(std::uint32_t token) const {
        return std::ranges::any_of(m_match.pairs,
                                   [&](CallPair pair) { return m_bad[pair.bad].token == token; });
    }

    /// The nearest positions up to `limit` from which both runs make the same calls again.
    [[nodiscard]] std::optional<CallPair> findResumption(CallPair limit, bool needsEqualData) const {
        constexpr std::size_t kLongestGap = 1 << 16;
        constexpr std::size_t kLongestOtherGap = 256; // where both runs have calls of their own
        const std::size_t mostBad =
            std::min({limit.bad, m_bad.size() - 1, m_at.bad + kLongestGap}) - m_at.bad;
        const std::size_t mostGood =
            std::min({limit.good, m_good.size() - 1, m_at.good + kLongestGap}) - m_at.good;
        for (std::size_t sum = 1; sum <= mostBad + mostGood; ++sum) {
            for (std::size_t less = 0; less <= std::min(sum / 2, kLongestOtherGap); ++less) {
                for (const CallPair gap : {CallPair{less, sum - less}, CallPair{sum - less, less}}) {
                    if (const CallPair next{m_at.bad + gap.bad, m_at.good + gap.good};
                        gap.bad <= mostBad && gap.good <= mostGood && resumesAt(next, needsEqualData)) {
                        return next;
                    }
                }
            }
        }
        return std::nullopt;
    }

    /// Without data, the calls must agree up to the next beat. The next gap may follow soon after that.
    [[nodiscard]] bool resumesAt(CallPair from, bool needsEqualData) const {
        constexpr std::size_t kConfirming = 16;
        bool beats = false;
        bool confirmed = false;
        for (std::size_t i = 0;
             i < kConfirming && from.bad + i < m_bad.size() && from.good + i < m_good.size(); ++i) {
            const SequencedCall& bad = m_bad[from.bad + i];
            const SequencedCall& good = m_good[from.good + i];
            if (bad.token != good.token) {
                return beats && (!needsEqualData || confirmed);
            }
            if (needsEqualData && bad.hasOtherData(good)) {
                return false;
            }
            beats = beats || bad.token == m_beat;
            confirmed = confirmed || bad.telling;
        }
        return !needsEqualData || (confirmed && beats);
    }

    /// Calls outside the loop can look like a part of an iteration, if both use one helper. They then come
    /// before the first call of the loop that is not among them, and occur once too often. It drops those
    /// from the front of the pairs, if their data differs.
    void dropLookalikes(std::uint32_t ofLoop) {
        std::vector<CallPair>& pairs = m_match.pairs;
        std::vector<std::size_t> counts(m_runs.tokens);
        for (const CallPair pair : pairs) {
            ++counts[m_bad[pair.bad].token];
        }
        std::size_t dropped = 0;
        for (std::size_t i = 0; counts[ofLoop] > 1 && i < pairs.size() / 2; ++i) {
            const SequencedCall& bad = m_bad[pairs[i].bad];
            if (bad.token == ofLoop || counts[bad.token]-- % counts[ofLoop] == 0) {
                break;
            }
            dropped = bad.hasOtherData(m_runs.good.calls[pairs[i].good]) ? i + 1 : dropped;
        }
        pairs.erase(pairs.begin(), pairs.begin() + std::ptrdiff_t(dropped));
    }

    const SequencePair& m_runs;
    MatchSide m_bad; ///< keeps its order
    MatchSide m_good;
    CallPair m_at;
    std::uint32_t m_beat = 0; ///< the most frequent token of the main loop
    std::vector<bool>
        m_regular; ///< by token: it is about as frequent, so only equal data can excuse its absence
    SequenceMatch m_match;
};

} // namespace

SequenceMatch matchSequences(const SequencePair& runs, CallPair anchor) {
    STOPLINE_ASSERT(runs.bad.calls.at(anchor.bad).token == runs.good.calls.at(anchor.good).token,
                    "an anchor pairs equal calls");
    return SequenceMatcher(runs, anchor).run();
}

} // namespace stopline::compare
