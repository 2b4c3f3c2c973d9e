#pragma once

#include "replay/seeker/questions/memory/problem_report.h"

namespace stopline::memory {

[[nodiscard]] Baseline recordBaseline(Stretch& stretch, bool coarse);

/// Finds the unset memory whose contents change what a rank sends, writes or calls. It fills less and less of
/// that memory with trace::kUnsetByte, for as long as the replay still differs from the baseline. The Stretch
/// and the summary must outlive it.
class UnsetSearch {
  public:
    UnsetSearch(Stretch& stretch, Baseline baseline, Publish publish, Summary& summary)
        : m_stretch(stretch), m_baseline(std::move(baseline)), m_publish(std::move(publish)),
          m_summary(summary) {}

    void run();

  private:
    struct Read {
        Source source;
        std::uint64_t offset = 0;
        std::uint64_t bytes = 0;
    };
    [[nodiscard]] Setup setupFor(Selection selection, bool listsReads = false) const;
    [[nodiscard]] bool departs(const Ending& ending) const;
    [[nodiscard]] bool differs(Selection selection);
    /// False if equal replays differ in any case.
    bool steadyBaseline();
    [[nodiscard]] bool isSteady();

    [[nodiscard]] std::optional<Selection> narrow(const std::vector<Source>& sources);
    [[nodiscard]] std::vector<Read> listReads(const std::vector<Source>& sources);
    [[nodiscard]] std::optional<Source> narrowSources(std::vector<Source> sources);
    [[nodiscard]] Selection narrowBytes(Source source, const std::vector<Read>& reads);
    void report(const Selection& culprit);

    [[nodiscard]] static std::optional<Read> classify(CheckedReplay& replay, const Pause& pause);
    static void describeSource(CheckedReplay& replay, const Selection& culprit, Problem& problem);

    Stretch& m_stretch;
    Baseline m_baseline;
    Publish m_publish;
    Summary& m_summary;
    int m_repeats = 0; ///< of the baseline
    bool m_coarse = false;
    std::optional<Ending> m_effect; ///< the difference that is being narrowed
    std::vector<Carried> m_carried; ///< of the last replay in which the fill had no effect
    std::uint64_t m_largestBlock = 0;
    int m_replays = 0;
};

} // namespace stopline::memory
