// DWARF location expressions. They are translated once for one address, and then run without libdw.
#pragma once

#include "replay/seeker/mechanisms/expression/storage.h"
#include "replay/seeker/mechanisms/expression/types.h"

struct Dwfl_Module;

namespace stopline::expression {

/// The instruction for which expressions are translated.
struct CodePoint {
    Dwfl_Module* module = nullptr;
    std::uint64_t address = 0; ///< in the process
    std::uint64_t bias = 0;    ///< of the debug information
    /// The number of rows before this one that the line table has for the address. Statements without code of
    /// their own share an address, and GCC tells their variables' locations apart by it.
    std::uint64_t view = 0;
    Dwarf_Die function = {}; ///< that owns the stack frame
    bool knowsEntry = false; ///< threads can have a ThreadView::entry
    bool asGdb = false;      ///< views are ignored, and operators follow gdb instead of the language
    bool hasInputs = false;  ///< the terms are for gdb's helpers, and need no `module`; see Term::Kind::Input
};

/// Code in which a variable has one location.
struct LocationRange {
    using Point = std::pair<std::uint64_t, std::uint64_t>; ///< an address in the process, and a view
    Point begin;
    Point end;
    std::vector<unsigned> registers = {}; ///< that the location reads, by DWARF's numbers
    bool isRegister = false;              ///< the variable is the only one of them
    bool computed = false;                ///< the location is an expression for the value itself
    bool needsEntry = false;              ///< it reads ThreadView::entry
};

/// These throw Unsupported.
[[nodiscard]] StorageTerm storageOf(Dwarf_Die variable, const CodePoint& point);
[[nodiscard]] std::vector<LocationRange> rangesOf(Dwarf_Die variable, std::uint64_t bias);
/// A property of a type, such as a bound. `object` is the address of the value that has the type. Nothing if
/// the entry lacks the attribute.
[[nodiscard]] std::optional<Term> propertyOf(Dwarf_Die die, unsigned attribute, const CodePoint& point,
                                             const Term& object);

} // namespace stopline::expression
