#pragma once

#include "replay/seeker/questions/bounds/site_catalog.h"
#include "replay/seeker/questions/process_state/array_shape.h"

namespace stopline::bounds {

/// An array whose bounds the debug information gives.
struct Array {
    std::string name = {};      ///< an expression, such as "b->when"
    Dwarf_Die declaration = {}; ///< of the variable or the member
    Range range = {};
    Range owner = {};     ///< the record or common block that it is a part of; empty for a whole variable
    bool isLive = true;   ///< If it is false, the array's memory may be lent to something else now.
    bool isNamed = false; ///< the statement of the access has a subscript for it
    bool isLast = false;  ///< The array is the last member of its record.
    bool fortran = false;
    std::vector<verify::Axis> axes = {};

    [[nodiscard]] bool isPart() const { return owner.size() != 0; }
    [[nodiscard]] bool covers(Range access) const {
        return range.holds(access.begin) && access.end <= range.end;
    }
    [[nodiscard]] std::uint64_t elementBytes() const;
    /// From an address to the nearest one that code would add this array's subscripts to.
    [[nodiscard]] std::uint64_t distanceFromOrigin(Address address) const;
    /// Also allows for a constant subscript in the first row, and for an unrolled loop.
    [[nodiscard]] bool isNearOrigin(Address address) const;
    /// Returns a text such as "when[5]". Subscripts beyond the bounds go to the slowest dimension.
    [[nodiscard]] std::string elementAt(Address address) const;
    /// Returns a text such as "when[5]" or "u(0:9,4)".
    [[nodiscard]] std::string shape() const;
    /// Returns the line of the declaration, or 0 if it is not known.
    [[nodiscard]] int line() const;
};

/// Finds the arrays around an address of a stopped thread. ArrayJudge owns it.
class ArrayFinder {
  public:
    using Registers = std::vector<std::uint64_t>; ///< in DWARF's order

    explicit ArrayFinder(SiteCatalog& catalog) : m_catalog(catalog) {}

    /// Returns the arrays that the site's base leads to, near its constant and near `address`. Outer ones
    /// come first.
    [[nodiscard]] std::vector<Array> near(const Site& site, const Registers& registers, Address base,
                                          Address address);
    /// The whole variable at an address, in static memory or in a frame of the thread.
    [[nodiscard]] std::optional<Array> holding(const Registers& registers, Address address);

  private:
    class Collector;
    using Words = std::set<std::string, std::less<>>;
    [[nodiscard]] const Words& subscriptedAt(Address code);
    static void addStatics(ProgramFile* file, Range range, Collector& collector);
    void addLocals(const Registers& registers, Address code, Collector& collector);

    SiteCatalog& m_catalog;
    std::map<std::string, std::map<int, Words>> m_subscripted; ///< by file, and by the statement's first line
    std::map<const void*, std::vector<std::pair<Dwarf_Die, Dwarf_Die>>> m_aggregates; ///< by function
};

} // namespace stopline::bounds
