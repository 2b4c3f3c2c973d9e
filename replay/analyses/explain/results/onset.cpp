#include "replay/analyses/explain/results/onset.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <vector>

namespace stopline::explain {

namespace {

using growth::Sample;

class ChangeCurve {
  public:
    explicit ChangeCurve(std::span<const Sample> samples) : m_samples(samples) {
        constexpr std::size_t kEnvelope = 2; // an oscillation can pass through zero
        for (std::size_t i = 0; i < samples.size(); ++i) {
            m_levels.push_back(std::log(largest(i - std::min(i, kEnvelope), i + 1, &Sample::change)));
        }
        m_peak = std::size_t(std::ranges::max_element(m_levels) - m_levels.begin());
        m_peak = firstAbove(0, m_levels[m_peak] - 1e-3); // rounding must not choose it on a plateau
    }

    /// The program has not recovered from it.
    [[nodiscard]] bool staysLarge(std::size_t start) const {
        const double before = m_samples[start - std::min<std::size_t>(start, 1)].size;
        const std::size_t count = m_samples.size();
        constexpr std::size_t kLastSamples = 4; // NaNs can leave few finite cells
        return m_peak + kLastSamples >= count ||
               m_samples.back().size >= std::sqrt(before) * std::sqrt(m_samples[m_peak].size);
    }

    [[nodiscard]] std::optional<Onset> onset(bool isCut) const {
        const std::size_t foot = findFoot();
        const std::optional<std::size_t> jump = findJump(foot);
        Onset found{.isAbrupt = jump.has_value(), .start = jump.value_or(foot), .peak = m_peak};
        found.clear = jump ? *jump : firstAbove(foot, m_levels[foot] + std::log(4));
        found.gain = std::exp(m_levels[m_peak] - m_levels[foot]);
        if (jump && isWild(*jump)) {
            found.kind = Onset::Kind::WildValue;
            return found;
        }
        const auto rising = m_samples.subspan(found.start + 1, m_peak - found.start);
        if (rising.size() < 2) {
            return std::nullopt;
        }
        const bool oscillates =
            4 * std::ranges::count_if(rising, &Sample::reverses) >= 3 * std::ssize(rising);
        const std::size_t middle = (found.start + m_peak + 1) / 2;
        found.kind = oscillates ? Onset::Kind::Oscillation : Onset::Kind::Growth;
        found.rate = (m_levels[middle] - m_levels[found.start]) /
                     double(m_samples[middle].index - m_samples[found.start].index);
        return isBlowUp(found, isCut && foot == 0) ? std::optional(found) : std::nullopt;
    }

  private:
    [[nodiscard]] double largest(std::size_t first, std::size_t end, double Sample::*field) const {
        return std::ranges::max(m_samples.subspan(first, end - first), {}, field).*field;
    }

    /// At most the peak.
    [[nodiscard]] std::size_t firstAbove(std::size_t from, double level) const {
        while (from < m_peak && m_levels[from] < level) {
            ++from;
        }
        return from;
    }

    /// Goes backwards as long as the curve falls at a fair part of its later slope.
    [[nodiscard]] std::size_t findFoot() const {
        constexpr std::size_t kLeastPlateau = 8;
        constexpr double kPartOfSlope = 0.2;
        constexpr double kSteepSlope = 0.02; // the last steps of a nonlinear blow-up are no measure
        std::size_t top = m_peak;            // a saturated growth has its peak anywhere
        while (top > 0 && m_levels[top - 1] > m_levels[m_peak] - std::log(4)) {
            --top;
        }
        std::size_t foot = top;
        for (std::size_t i = top; i > 0 && foot - i < std::max(kLeastPlateau, (top - foot) / 2);) {
            --i;
            const std::size_t span = (top - foot + 1) / 2;
            const double slope = span == 0 ? 0 : (m_levels[foot + span] - m_levels[foot]) / double(span);
            if (m_levels[foot] - m_levels[i] >
                std::min(kPartOfSlope * slope, kSteepSlope) * double(foot - i)) {
                foot = i;
            }
        }
        return foot;
    }

    [[nodiscard]] std::optional<std::size_t> findJump(std::size_t foot) const {
        constexpr double kLeastJump = 5;
        constexpr double kQuiet = 10;
        constexpr double kCalm = 0.01;
        for (std::size_t i = foot + 1; i <= m_peak; ++i) {
            if (m_levels[i - 1] - m_levels[foot] > std::log(kQuiet) &&
                m_samples[i - 1].change > kCalm * m_samples[i - 1].size) {
                break;
            }
            const double rise = m_levels[i] - m_levels[i - 1];
            // Swapped buffers rise in every second step.
            const double next = m_levels[std::min(i + 2, m_peak)] - m_levels[i];
            const double last = i > 2 ? m_levels[i - 1] - m_levels[i - 3] : rise / 3;
            if (rise > std::log(kLeastJump) && i > 1 && rise > 2 * last &&
                (rise > 2 * next || rise > kQuiet * last)) {
                return i;
            }
        }
        // The cells were at rest, and change in each step from there on.
        const bool wakes = foot <= 1 && m_samples.size() > 1 &&
                           m_samples[0].index > 4 * (m_samples[1].index - m_samples[0].index);
        return wakes ? std::optional<std::size_t>(0) : std::nullopt;
    }

    [[nodiscard]] bool isWild(std::size_t jump) const {
        constexpr double kLeastFactor = 30;
        constexpr std::size_t kLongRise = 16;
        const Sample& at = m_samples[jump];
        const bool growsOn =
            m_peak > jump + kLongRise && m_levels[m_peak] - m_levels[jump] > std::log(kLeastFactor);
        const double before = jump == 0 ? std::abs(at.before) : largest(0, jump, &Sample::size);
        return !growsOn && before > 0 && at.size > kLeastFactor * std::max(before, 1.0);
    }

    /// A power of the time rises little in its second half, and a healthy solution changes little in a step.
    [[nodiscard]] bool isBlowUp(const Onset& found, bool lacksStart) const {
        constexpr double kViolent = 0.1;
        constexpr double kLeastGain = 30;
        constexpr double kLeastLateGain = 5;
        constexpr double kLeastCutGain = 1.2;
        const Sample& peak = m_samples[m_peak];
        const bool isViolent = peak.change > kViolent * peak.size;
        const double gain = std::exp(m_levels[m_peak] - m_levels[found.start]);
        const double swelling = peak.size / largest(0, found.start + 1, &Sample::size);
        const bool isNew = peak.change > kLeastGain * largest(0, found.start + 1, &Sample::change);
        if (isViolent && found.kind == Onset::Kind::Oscillation) {
            return lacksStart ? swelling > kLeastCutGain
                              : gain > kLeastLateGain && (swelling > kLeastLateGain || isNew);
        }
        const double lateGain = std::exp(m_levels[m_peak] - m_levels[(found.start + m_peak) / 2]);
        // The tail of an arriving front rises fast too, but from next to nothing.
        constexpr double kRunaway = 1e6;
        const bool runsAway = std::min({gain, swelling, peak.size}) > kRunaway && found.rate > kViolent &&
                              m_samples[found.start].size > 1 / kRunaway;
        const bool wasAtRest = found.isAbrupt && found.start == 0;
        return peak.size > 1 && found.gain > kLeastGain && (lateGain > kLeastLateGain || runsAway) &&
               ((isViolent && isNew && !wasAtRest) || swelling > kLeastLateGain);
    }

    std::span<const Sample> m_samples;
    std::vector<double> m_levels; ///< logarithms of the changes
    std::size_t m_peak = 0;
};

/// As with a fill value in the initial data. A hot spot is far smaller.
bool beginsWild(const growth::Series& series) {
    constexpr double kLeastValue = 1e15;
    constexpr double kLeastContrast = 1e10;
    const double value = std::abs(series.samples.front().value);
    return value > kLeastValue && value > kLeastContrast * series.typical;
}

/// For a rise that is too quick or too ragged to have a shape, as when particles collide.
std::optional<Onset> findRunaway(const growth::Series& series) {
    constexpr double kLeastGain = 1e6;
    constexpr double kFirstSign = 30;
    const std::vector<Sample>& samples = series.samples;
    const double base = series.array.bytes == 0 ? std::abs(samples.front().before) : samples.front().size;
    if (samples.back().size < kLeastGain * std::max(base, 1.0)) {
        return std::nullopt;
    }
    double highest = std::max(base, 1.0);
    for (std::size_t i = 0; i < samples.size(); highest = std::max(highest, samples[i++].size)) {
        if (samples[i].size > kFirstSign * highest) {
            return Onset{Onset::Kind::WildValue, true, i, i, i, 0, samples.back().size / std::max(base, 1.0)};
        }
    }
    return std::nullopt;
}

} // namespace

std::optional<Onset> findOnset(const growth::Series& series, bool isCut) {
    if (series.samples.empty()) {
        return std::nullopt;
    }
    if (!isCut && beginsWild(series)) {
        return Onset{Onset::Kind::WildValue};
    }
    const ChangeCurve curve(series.samples);
    const std::optional<Onset> found = curve.onset(isCut);
    return found && curve.staysLarge(found->start) ? found : findRunaway(series);
}

} // namespace stopline::explain
