#pragma once

#include "replay/analyses/comparison/run_source.h"
#include "replay/model/source_versions/source_versions.h"
#include "replay/protocol/wire.h"

namespace stopline::parting {

/// The seekers of one rank in a bad and a good run, and the correspondence of their sources and events. Its
/// functions block, and throw compare::CompareError. ChainComparison and LinkComparison each own one.
class RunPair {
  public:
    using Ask = std::function<seek::Answer(Run, RankId, const seek::Query&)>;
    /// This callback also gets the time at which the run's program was built.
    using Reader = std::function<std::optional<QString>(Run, const std::string& file, std::int64_t builtAt)>;

    RunPair(Ask ask, Reader reader, bool sameCalls)
        : m_ask(std::move(ask)), m_reader(std::move(reader)), m_sameCalls(sameCalls) {}

    /// Chooses the ranks whose seekers answer from now on.
    void chooseRanks(Both<RankId> ranks) { m_ranks = ranks; }
    /// Pairs the rank's calls up to two that correspond. Returns the first pair that has come from different
    /// statements, if a call is missing or extra. Events of 0 stand for the start of both runs.
    std::optional<Both<std::uint64_t>> pairCalls(RankId rank, Both<std::uint64_t> events);
    /// Returns the other run's event. Returns nothing if that run has no such part.
    [[nodiscard]] std::optional<std::uint64_t> eventLike(Run run, std::uint64_t event) const;
    [[nodiscard]] bool isRestart() const { return !m_sameCalls; }
    [[nodiscard]] SourceVersions& sources();

    [[nodiscard]] seek::Answer ask(Run run, RankId rank, const seek::Query& query) const;
    /// Asks the chosen rank of the run.
    template <typename Request>
    [[nodiscard]] Request::Result get(Run run, const Request& request, const seek::Mark& mark = {}) const {
        const seek::Answer answer = ask(run, m_ranks[run], seek::Query(request, mark));
        auto result = answer.result.as<typename Request::Result>();
        return result ? *std::move(result) : throw compare::CompareError("a seeker's answer cannot be read");
    }

  private:
    /// Returns true if both stacks could have occurred in either run, so their difference is not just one of
    /// the sources.
    [[nodiscard]] bool isOtherCall(const seek::SourceStack& bad, const seek::SourceStack& good);

    Ask m_ask;
    Reader m_reader;
    bool m_sameCalls;
    Both<RankId> m_ranks{RankId(0), RankId(0)};
    std::optional<SourceVersions> m_sources;
    std::vector<Both<std::uint64_t>> m_calls; ///< The entries are in ascending order.
};

} // namespace stopline::parting
