#pragma once

#include <algorithm>
#include <map>

namespace stopline::seek {

/// The parts of a rank's history that one query has replayed. The unit is a segment. The Inquiry owns it, for
/// the progress report.
class Coverage {
  public:
    Coverage() = default;
    explicit Coverage(double length) : m_length(length) {}

    void add(double begin, double end) {
        auto first = m_parts.upper_bound(begin);
        if (first != m_parts.begin() && std::prev(first)->second >= begin) {
            begin = (--first)->first;
        }
        while (first != m_parts.end() && first->first <= end) {
            end = std::max(end, first->second);
            first = m_parts.erase(first);
        }
        m_parts.emplace(begin, end);
    }

    /// The result stays below 100, because the query has not ended.
    [[nodiscard]] int percent() const {
        double covered = 0;
        for (const auto& [begin, end] : m_parts) {
            covered += end - begin;
        }
        return std::min(int(100 * covered / m_length), 99);
    }

  private:
    double m_length = 1;
    std::map<double, double> m_parts; ///< disjoint, from begin to end
};

} // namespace stopline::seek
