#pragma once

#include "replay/analyses/comparison/value_compare.h"

#include <bitset>

namespace stopline::compare {

/// Records how the data of one call site differs between two good runs.
///
/// A small deviation of a real number is rounding, and gives the site a tolerance. Any other marks its
/// position in the message. A wrapper can send timings and results from one line, so those marks hold only
/// for iterations like the ones in which they were seen. The marks of raw bytes hold always: they may be
/// padding.
class SiteNoise {
  public:
    void learn(std::uint64_t iteration, const ValuePair& value);
    void learnSize() { m_sizes = true; }
    /// Learns a difference in data whose values are not logged.
    void learnOpaque(std::uint64_t iteration) { addIteration(iteration); }

    [[nodiscard]] bool covers(std::uint64_t iteration, const ValuePair& value) const;
    [[nodiscard]] bool coversSize() const { return m_sizes; }
    [[nodiscard]] bool coversOpaque(std::uint64_t iteration) const {
        return m_rounding > 0 || hasIteration(iteration);
    }

  private:
    static constexpr std::uint64_t kPeriod = 120;        ///< A multiple of most short periods.
    static constexpr std::uint64_t kMostBytes = 1 << 20; ///< All positions beyond share one mark.

    void addIteration(std::uint64_t iteration);
    [[nodiscard]] bool hasIteration(std::uint64_t iteration) const;

    double m_rounding = 0; ///< The largest small deviation.
    bool m_sizes = false;
    std::vector<bool> m_positions;
    std::uint64_t m_first = UINT64_MAX;
    std::uint64_t m_last = 0;
    std::bitset<kPeriod> m_phases;
};

/// The noise of each site, by its file, line and function in the good run.
using Noise = std::map<std::tuple<std::string, int, std::string>, SiteNoise>;

[[nodiscard]] inline Noise::key_type noiseKey(const SiteCall& call) {
    const replay::SiteText& text = call.site->text;
    return {text.file, text.line, text.function};
}

} // namespace stopline::compare
