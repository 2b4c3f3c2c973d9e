#pragma once

#include "viewer/model/axis_view.h"
#include "viewer/model/event_reader.h"

#include <array>

namespace stopline::viewer {

inline constexpr std::size_t kStates = std::size_t(CallStyle::Count);
/// For each CallStyle, this is the part of a column spent in that state, in 255ths. The rest is not recorded.
using StateShares = std::array<std::uint8_t, kStates>;

/// Averages states over the columns of a view. The weights form a triangle two columns wide: a plain average
/// per column would beat against a loop whose period is close to a column, and show bands that do not exist.
/// A sampler lives on the stack while rows are filled.
class ShareSampler {
  public:
    using Mix = std::array<float, kStates>;

    /// A column is `step` pixels wide.
    ShareSampler(const AxisView& view, int step);

    /// These return the span of the axis that influences the columns.
    [[nodiscard]] std::int64_t begin() const { return m_begin; }
    [[nodiscard]] std::int64_t end() const { return m_end; }
    [[nodiscard]] double unitsPerColumn() const { return 1 / m_scale; }

    /// From `unit` on, the rank is in this mix of states. An empty mix ends the rank.
    void enter(std::int64_t unit, const Mix& mix);
    void enter(std::span<const StatePoint> points);
    /// Stores the mean over the `ranks` ranks that have been entered, and clears the sampler.
    void take(int ranks, std::vector<StateShares>& columns);

  private:
    struct Spread {
        std::size_t column = 0;
        std::array<float, 3> weights{};
    };
    [[nodiscard]] Spread spread(std::int64_t unit) const;

    std::int64_t m_origin;
    double m_scale; ///< This is the number of columns per unit.
    std::size_t m_columns;
    std::int64_t m_begin;
    std::int64_t m_end;
    Mix m_current{};
    std::vector<Mix> m_changes; ///< These are the differences between neighbouring columns, with margins.
};

} // namespace stopline::viewer
