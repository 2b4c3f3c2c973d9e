#pragma once

#include "replay/seeker/questions/numbers/number_set.h"
#include "replay/seeker/questions/numbers/operation_source.h"

#include <array>
#include <optional>

namespace stopline::numbers {

/// Follows the foreign numbers of a bad run forwards. Each one descends from a root. A number is known by its
/// value, so copies, buffers and threads need no tracking. It lives for one replay, and gets the operations
/// in their order.
class RootSearch {
  public:
    struct Found {
        Operation operation;
        Source source;
        Root::Kind kind = Root::Kind::Other;
        bool isFirstForeign = false; ///< This and `isSecondForeign` describe the operands.
        bool isSecondForeign = false;
        bool reachesWanted = false;
        std::uint32_t depth = 0;
    };

    RootSearch(NumberSet known, double wanted);

    void add(const Operation& operation, const Source& source);
    /// The math library takes numbers apart as integers, so what it computes descends from its arguments.
    /// These are the low halves of two vector registers.
    void addCall(const char* arguments, const Source& source);
    /// Returns the root of the wanted number if that is foreign, or else the root with the longest chain.
    [[nodiscard]] std::optional<Found> best() const;

  private:
    struct Label {
        std::uint32_t root = 0; ///< It is zero if the number is not known to be foreign.
        std::uint32_t depth : 24 = 0;
        std::uint32_t additions : 8 = 0; ///< in a row, up to here
    };
    struct Entry {
        std::uint64_t magnitude = 0;
        Label label;
    };
    struct Site {
        std::uint32_t lastRoot = 0;
        bool isInLongSum = false;
    };
    [[nodiscard]] Entry& entryOf(std::uint64_t magnitude) {
        return m_foreign[mixed(magnitude) & (m_foreign.size() - 1)];
    }
    [[nodiscard]] Label labelOf(double value, const Operation& user, const Source& source);
    [[nodiscard]] Label labelOfArguments(const Source& source);
    [[nodiscard]] Label stronger(Label one, Label other) const;
    [[nodiscard]] bool isKnown(const Operation& operation) const;
    [[nodiscard]] Label addRoot(const Operation& operation, const Source& source);
    void remember(double value, Label label);

    NumberSet m_known;
    std::uint64_t m_wanted; ///< its magnitude
    std::vector<Found> m_roots;
    std::vector<Site> m_sites;
    std::vector<std::array<double, 2>> m_arguments; ///< of each thread's last call
    std::vector<Entry> m_foreign;                   ///< a number replaces any other in its place
    std::size_t m_used = 0;
    Label m_ofWanted;
    Label m_deepest;
};

} // namespace stopline::numbers
