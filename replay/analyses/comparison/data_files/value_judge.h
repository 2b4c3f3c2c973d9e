#pragma once

#include "replay/protocol/data_file_protocol.h"

#include <optional>
#include <span>

namespace stopline::data_files {

/// Returns 0 for a NaN, and for the huge numbers that mark missing data.
[[nodiscard]] double ordinaryMagnitude(double value);

/// The size of the values around an element. Their rounding errors can remain in it after a cancellation.
struct Scale {
    double common = 0; ///< Many different values reach it, so it is no header and no fill value.
    double largest = 0;

    [[nodiscard]] static Scale of(std::span<const double> values, std::span<const double> fills = {});
};

/// Decides whether the unequal values of one array are a symptom. Another layout can change the rounding, the
/// order of the elements, and whole numbers such as the owner of a cell.
class ValueJudge {
  public:
    struct Pair {
        std::uint64_t position = 0;
        Element::Type type = Element::Type::None;
        double good = 0;
        double bad = 0;
        Scale scale = {};
    };
    struct Array {
        bool isOneQuantity = false; ///< It is false in a raw file, where nearby values can have other units.
        double quantum = 0;         ///< The quantum of packed data.
    };

    ValueJudge(const Request& request, Array array) : m_request(request), m_array(array) {}

    /// Returns true if the values are equal, or differ only by rounding.
    [[nodiscard]] bool agrees(const Pair& pair) const;
    /// Adds a pair that does not agree.
    void add(const Pair& pair);
    /// Returns the pair to report, and adds the count, a doubt or a gap to the answer.
    std::optional<Pair> conclude(const std::string& array, Answer& answer) const;

  private:
    [[nodiscard]] double allowance(Element::Type type, double good) const;
    [[nodiscard]] bool mayBeRounding(const Pair& pair) const;
    /// Returns nothing if both runs have the same values.
    [[nodiscard]] std::optional<Pair> firstUnmoved() const;

    const Request& m_request;
    Array m_array;
    std::vector<Pair> m_first;
    std::uint64_t m_count = 0;
    bool m_areWhole = true;
    bool m_hasDoubt = false;
    long double m_surplus = 0; ///< The surplus of the bad magnitudes over the good ones.
    long double m_allowedSurplus = 0;
};

} // namespace stopline::data_files
