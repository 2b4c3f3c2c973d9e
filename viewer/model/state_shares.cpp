#include "viewer/model/state_shares.h"

#include "gdbmi/base/diagnostics/assertion.h"

namespace stopline::viewer {

namespace {

constexpr std::size_t kMarginColumns = 2;

} // namespace

ShareSampler::ShareSampler(const AxisView& view, int step)
    : m_origin(view.begin), m_scale(1 / (view.unitsPerPixel() * step)),
      m_columns(std::size_t((view.width + step - 1) / step)), m_begin(view.unitAt(-step) - 1),
      m_end(view.unitAt(view.width + 2 * step) + 1), m_changes(m_columns + 3 * kMarginColumns) {}

/// A step seen through the triangle rises over three columns, by the weights of a quadratic B-spline.
inline ShareSampler::Spread ShareSampler::spread(std::int64_t unit) const {
    const double x = std::clamp(double(unit - m_origin) * m_scale + (kMarginColumns - 0.5), 0.0,
                                double(m_columns + kMarginColumns));
    const int column = int(x);
    const auto t = float(x - column);
    const float first = 0.5F * (1 - t) * (1 - t);
    const float last = 0.5F * t * t;
    return {std::size_t(column), {first, 1 - first - last, last}};
}

void ShareSampler::enter(std::int64_t unit, const Mix& mix) {
    const Spread at = spread(unit);
    Mix change;
    for (std::size_t state = 0; state < kStates; ++state) {
        change[state] = mix[state] - m_current[state];
    }
    m_current = mix;
    for (std::size_t i = 0; i < at.weights.size(); ++i) {
        Mix& column = m_changes[at.column + i];
        for (std::size_t state = 0; state < kStates; ++state) {
            column[state] += at.weights[i] * change[state];
        }
    }
}

void ShareSampler::enter(std::span<const StatePoint> points) {
    auto state = std::size_t(points.front().state);
    Mix pure{};
    pure[state] = 1;
    enter(points.front().at, pure);
    for (const StatePoint& point : points.subspan(1)) {
        const Spread at = spread(point.at);
        for (std::size_t i = 0; i < at.weights.size(); ++i) {
            m_changes[at.column + i][state] -= at.weights[i];
            m_changes[at.column + i][std::size_t(point.state)] += at.weights[i];
        }
        state = std::size_t(point.state);
    }
    m_current = {};
    m_current[state] = 1;
}

void ShareSampler::take(int ranks, std::vector<StateShares>& columns) {
    STOPLINE_ASSERT(ranks > 0, "a mean is taken over at least one rank");
    // Rounds up from a tenth, so that a brief call leaves a trace and rounding noise does not.
    constexpr float kRounding = 0.9F;
    const float scale = 255 / float(ranks);
    columns.resize(m_columns);
    Mix level{};
    for (std::size_t i = 0; i < m_columns + kMarginColumns; ++i) {
        std::array<int, kStates> scaled; // two loops, which the compiler vectorises
        for (std::size_t state = 0; state < kStates; ++state) {
            level[state] += m_changes[i][state];
            scaled[state] = int(level[state] * scale + kRounding);
        }
        StateShares shares;
        for (std::size_t state = 0; state < kStates; ++state) {
            shares[state] = std::uint8_t(std::min<std::int16_t>(255, std::int16_t(scaled[state])));
        }
        columns[std::max(i, kMarginColumns) - kMarginColumns] = shares;
    }
    std::ranges::fill(m_changes, Mix{});
}

} // namespace stopline::viewer
