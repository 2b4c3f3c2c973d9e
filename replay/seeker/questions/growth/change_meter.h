#pragma once

#include "replay/protocol/growth_protocol.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::growth {

/// Compares the successive states of an array, which it gets in parts. A survey owns one for each series.
/// Call finish() after the parts of each state.
class ChangeMeter {
  public:
    explicit ChangeMeter(const Array& array) : m_series{array} {}

    /// `key` identifies the part in each state, and `offset` is its place in its block.
    void add(std::uint64_t key, std::uint64_t offset, std::string_view bytes);
    /// Ends a state. Returns its sample, or null if nothing has changed.
    Sample* finish(std::uint64_t index, std::uint64_t call);
    [[nodiscard]] const Series& series() const { return m_series; }

  private:
    struct Peak {
        std::uint64_t key = 0;
        std::size_t at = SIZE_MAX; ///< in that part
        bool rises = false;
    };
    template <typename Real>
    void compare(std::uint64_t key, std::uint64_t offset, std::string_view old, std::string_view bytes);

    Series m_series;
    std::map<std::uint64_t, std::string> m_parts;
    Sample m_sample;
    Peak m_peak;
    Peak m_lastPeak;
    Peak m_record; ///< the peak with the largest value so far
    double m_recordSize = 0;
    std::vector<double> m_magnitudes; ///< of some cells, until there is a sample
};

} // namespace stopline::growth
