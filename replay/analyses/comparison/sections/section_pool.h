#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::compare {

/// One value of an array section, with all that is needed to go to it.
struct SectionElement {
    RankId rank{0};
    seek::Visit visit;     ///< The visit, without its value.
    replay::Scalar scalar; ///< Its address is 0 if it is not in memory.
};

/// The values of a section at corresponding visits of all ranks of one run. They are numbered from 0, rank by
/// rank.
class SectionPool {
  public:
    using Counters = std::vector<std::int64_t>;
    struct Position {
        std::size_t part = 0; ///< A part is one visit of one rank.
        Counters counters;
        unsigned half = 0; ///< It is 1 for the imaginary half of a complex number.

        friend bool operator==(const Position&, const Position&) = default;
    };

    /// The values of one part, which follow each other with the last extent running fastest.
    struct Box {
        std::size_t first = 0;
        /// There is one extent for each counter, and one for the halves of a complex number.
        std::vector<std::size_t> extents;
    };

    /// The visit's value is an encoded seek::SectionValues. Throws CompareError if it is damaged.
    void add(RankId rank, seek::Visit visit);

    [[nodiscard]] std::size_t size() const { return m_keys.size(); }
    [[nodiscard]] bool isReal() const { return m_real; }
    /// Keys have the order of their values, with NaN last.
    [[nodiscard]] std::uint64_t key(std::size_t index) const { return m_keys[index]; }
    [[nodiscard]] double numberOf(std::uint64_t key) const;
    [[nodiscard]] Position positionOf(std::size_t index) const;
    [[nodiscard]] RankId rankOf(std::size_t part) const { return m_parts[part].rank; }
    /// Returns for each counter the values one before and one after it, as far as the rank has them.
    [[nodiscard]] std::vector<std::optional<std::size_t>> neighboursOf(std::size_t index) const;
    [[nodiscard]] SectionElement element(std::size_t index) const;
    /// Returns the section from the lowest to the highest counters, in the user's syntax.
    [[nodiscard]] QString nameOf(std::size_t part, const Counters& lowest, const Counters& highest) const;
    /// Returns the number of values of each rank that has some.
    [[nodiscard]] std::map<RankId, std::size_t> sizes() const;
    /// Returns one box for each part. The result is empty if some part is ragged.
    [[nodiscard]] std::vector<Box> boxes() const;

  private:
    struct Part {
        RankId rank;
        seek::Visit visit;
        seek::SectionValues values; ///< The values, without their words.
        std::size_t firstRow = 0;
    };
    struct Row {
        std::size_t first = 0; ///< The index of its first value.
        std::size_t part = 0;
    };
    struct Found {
        const Part& part;
        std::size_t row;    ///< The index in the part.
        std::size_t offset; ///< The offset in the row, counted in values.
    };
    [[nodiscard]] Found find(std::size_t index) const;
    [[nodiscard]] std::optional<std::size_t> indexOf(const Position& position) const;

    std::vector<Part> m_parts;
    std::vector<Row> m_rows;
    std::vector<std::uint64_t> m_keys;
    bool m_real = false;
    bool m_signed = false;
};

} // namespace stopline::compare
