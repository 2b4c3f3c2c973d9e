#include "replay/seeker/questions/growth/change_meter.h"

#include "replay/seeker/mechanisms/flow/arithmetic.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

namespace stopline::growth {

template <typename Real>
void ChangeMeter::compare(std::uint64_t key, std::uint64_t offset, std::string_view old,
                          std::string_view bytes) {
    constexpr std::size_t kTypicalCells = 64;
    const auto read = [](std::string_view from, std::size_t index) {
        Real value = 0;
        std::memcpy(&value, from.data() + index * sizeof value, sizeof value);
        return double(value);
    };
    const std::size_t count = bytes.size() / sizeof(Real);
    // Integers and pointers look like subnormal numbers.
    double largest = std::max<double>(m_sample.change, std::numeric_limits<Real>::min());
    double size = m_sample.size;
    std::size_t peak = count;
    for (std::size_t i = 0; i < count; ++i) {
        const double value = read(bytes, i);
        const double change = std::abs(value - read(old, i));
        if ((change > largest || std::abs(value) > size) && change != 0 && std::isfinite(change)) {
            size = std::max(size, std::abs(value));
            peak = change > largest ? i : peak;
            largest = std::max(largest, change);
        }
    }
    m_sample.size = size;
    if (peak != count) {
        m_sample.change = largest;
        m_sample.before = read(old, peak);
        m_sample.value = read(bytes, peak);
        m_sample.offset = offset + peak * sizeof(Real);
        m_peak = {key, peak, m_sample.value > m_sample.before};
    }
    if (key == m_lastPeak.key && m_lastPeak.at < count) {
        const double change = read(bytes, m_lastPeak.at) - read(old, m_lastPeak.at);
        m_sample.reverses = m_lastPeak.rises ? change < 0 : change > 0;
    }
    for (std::size_t i = 0; m_series.samples.empty() && i < count; i += (count / kTypicalCells) | 1) {
        if (std::isnormal(read(bytes, i))) {
            m_magnitudes.push_back(std::abs(read(bytes, i)));
        }
    }
}

void ChangeMeter::add(std::uint64_t key, std::uint64_t offset, std::string_view bytes) {
    std::string& old = m_parts[key];
    if (!m_series.samples.empty() && old == bytes) {
        return;
    }
    if (old.size() == bytes.size()) {
        m_series.array.isSingle ? compare<float>(key, offset, old, bytes)
                                : compare<double>(key, offset, old, bytes);
    }
    old = bytes;
}

Sample* ChangeMeter::finish(std::uint64_t index, std::uint64_t call) {
    constexpr double kLargestFall = 4; // beyond it, unset memory has got its first value
    Sample sample = std::exchange(m_sample, {});
    std::vector<double> magnitudes = std::exchange(m_magnitudes, {});
    sample.change = std::min(sample.change, kLargestFall * sample.size);
    if (!std::isnormal(sample.change)) {
        return nullptr;
    }
    if (!magnitudes.empty()) {
        const auto middle = magnitudes.begin() + std::ssize(magnitudes) / 2;
        std::ranges::nth_element(magnitudes, middle);
        m_series.typical = *middle;
    }
    // A wild value counts even if it then rests, as the speed of a lost particle does.
    if (std::abs(sample.value) >= m_recordSize) {
        m_record = m_peak;
        m_recordSize = std::abs(sample.value);
    }
    const std::size_t width = m_series.array.isSingle ? sizeof(float) : sizeof(double);
    if (const std::string& part = m_parts.at(m_record.key); m_record.at < part.size() / width) {
        const double kept = std::abs(flow::realOf(part.substr(m_record.at * width, width)));
        sample.size = std::isfinite(kept) ? std::max(sample.size, kept) : sample.size;
    }
    m_lastPeak = m_peak;
    sample.index = index;
    sample.call = call;
    return &m_series.samples.emplace_back(sample);
}

} // namespace stopline::growth
