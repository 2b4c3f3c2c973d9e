#pragma once

#include "gdbmi/agent/protocol/data_file_protocol.h"

#include <optional>

namespace stopline::data_files {

/// Decides whether the unequal values of one array are a symptom. Another layout can change the rounding, the
/// order of the elements, and whole numbers such as the owner of a cell.
class ValueJudge {
  public:
    struct Pair {
        std::uint64_t position = 0;
        Element::Type type = Element::Type::None;
        double good = 0;
        double bad = 0;
        double scale = 0; ///< the largest good value nearby
    };

    explicit ValueJudge(const Request& request) : m_request(request) {}

    /// Leaves out fill values.
    [[nodiscard]] static double widenScale(double scale, double value);
    [[nodiscard]] bool differs(const Pair& pair) const;
    void add(const Pair& pair);
    /// Returns the pair to report, and adds the count or a gap to the answer.
    std::optional<Pair> conclude(const std::string& array, Answer& answer) const;

  private:
    [[nodiscard]] double allowance(const Pair& pair) const;
    /// Nothing if both runs have the same values.
    [[nodiscard]] std::optional<Pair> firstUnmoved() const;

    const Request& m_request;
    std::vector<Pair> m_first;
    std::uint64_t m_count = 0;
    bool m_areWhole = true;
    long double m_surplus = 0; ///< of the bad magnitudes over the good ones
    long double m_allowedSurplus = 0;
};

} // namespace stopline::data_files
