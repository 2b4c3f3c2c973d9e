#pragma once

#include "replay/seeker/mechanisms/expression/compiler.h"
#include "replay/seeker/mechanisms/expression/section_syntax.h"

#include <span>

namespace stopline::expression {

/// An array section, compiled for one address. Reading does not use libdw, so it may run on any thread.
class Section {
  public:
    /// Consecutive elements of one pass of the innermost counter.
    struct Run {
        std::span<const std::int64_t> counters; ///< at the first of them
        std::int64_t step = 1;
        bool startsRow = false;
        NumberType type;
        std::span<const std::uint64_t> words; ///< integers or the bits of doubles, parts() for each element
        std::span<const std::uint64_t> addresses; ///< of each, or only of the first if they are regular
        bool regular = false;
        std::int64_t stride = 0;
    };
    using Visitor = std::function<void(const Run&)>;

    /// Throws Unsupported.
    Section(const std::string& text, const Scope& scope);

    [[nodiscard]] const SectionSyntax& syntax() const { return m_syntax; }
    [[nodiscard]] bool isFortran() const { return m_fortran; }
    /// 2 for complex numbers.
    [[nodiscard]] unsigned parts() const { return m_parts; }
    /// Throws NoValue.
    void read(const ThreadView& thread, const Visitor& visitor) const;

  private:
    class Reader;
    struct Loop {
        Term first;
        Term end;
        Term step;
    };

    SectionSyntax m_syntax;
    bool m_fortran;
    std::vector<Loop> m_loops;
    std::vector<Term> m_values;     ///< of an element's parts
    Term m_address = Term::word(0); ///< 0 if the element is not in memory
    NumberType m_type;
    unsigned m_parts = 1;
    bool m_mayBeRegular = false; ///< its subscripts have only sums and products
};

} // namespace stopline::expression
