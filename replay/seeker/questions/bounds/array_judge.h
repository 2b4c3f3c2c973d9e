// Decides whether an access has left its array. See resources/docs/internals/memory.md.
#pragma once

#include "replay/seeker/questions/bounds/array_finder.h"

namespace stopline::bounds {

struct Verdict {
    enum class Kind : std::uint8_t {
        Lawful,
        Overrun,
        Suspect,   ///< it is an overrun if the same code turns out to access `array` too
        Confirmed, ///< the suspect access with this `key` was one
    };
    /// A site, and its pointer if that was passed.
    using Key = std::pair<const Site*, Address>;

    Kind kind = Kind::Lawful;
    Range window = {}; ///< Further accesses in it need no verdict. It is empty if nothing can be proved.
    Array array = {};
    Key key = {};
};

/// An access that is about to happen.
struct Attempt {
    const Site& site;
    ArrayFinder::Registers registers;
    Address base = 0;
    Range bytes = {};
    Range granted = {};             ///< the window of a passed pointer
    bool isUnalignedVector = false; ///< the compiler has not known the alignment of the address
};

/// Remembers which array each site has accessed. ArrayGuard owns it.
class ArrayJudge {
  public:
    explicit ArrayJudge(SiteCatalog& catalog) : m_catalog(catalog), m_finder(catalog) {}

    [[nodiscard]] Verdict judge(const Attempt& attempt);

  private:
    /// The arrays around an earlier access, outermost first.
    struct Home {
        std::vector<Array> arrays;
        Address base = 0;
        int moves = 0; ///< to the same member of another record
    };
    /// A lawful read or write of an array's declaration, by line.
    using Witness = std::tuple<const void*, const seek::Function*, int, bool>;
    [[nodiscard]] Witness witnessOf(const Attempt& attempt, const Array& array) const;
    [[nodiscard]] Verdict judgePassed(const Attempt& attempt);
    [[nodiscard]] Verdict judgeUnrolled(const Attempt& attempt, const std::vector<Array>& arrays);
    [[nodiscard]] Verdict judgeFirst(const Attempt& attempt, const std::vector<Array>& arrays);
    [[nodiscard]] static Verdict judgeLater(const Attempt& attempt, const std::vector<Array>& arrays,
                                            Home& home);

    SiteCatalog& m_catalog;
    ArrayFinder m_finder;
    std::map<const Site*, Home> m_homes;
    // These have the declarations of arrays.
    std::map<Verdict::Key, const void*> m_suspects;
    std::set<Witness> m_witnesses;
};

} // namespace stopline::bounds
