// DWARF location expressions. They are translated once for one address, and then run without libdw.
#pragma once

#include "replay/seeker/expression/term.h"
#include "replay/seeker/expression/thread_view.h"
#include "replay/seeker/expression/types.h"

#include <span>

struct Dwfl_Module;

namespace stopline::expression {

/// An object in memory, or the bytes of one that the compiler keeps elsewhere.
struct Place {
    std::optional<std::uint64_t> address;
    std::vector<std::optional<char>> bytes = {}; ///< nothing where a part is optimised out

    [[nodiscard]] Place plus(std::int64_t offset) const;
    /// Throws NoValue.
    [[nodiscard]] Number load(const ThreadView& thread, NumberType type) const;
};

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

/// These may throw NoValue, and may run on any thread.
using Locator = Compiled<Place(const ThreadView&), PlaceTerm>;
/// A property of a type, such as a bound. `object` is the address of the value that has the type.
using Property =
    Compiled<std::int64_t(const ThreadView&, std::uint64_t object), std::function<Term(const Term& object)>>;

/// These throw Unsupported.
[[nodiscard]] Locator locatorOf(Dwarf_Die variable, const CodePoint& point);
[[nodiscard]] std::vector<LocationRange> rangesOf(Dwarf_Die variable, std::uint64_t bias);
/// Empty if the entry lacks the attribute.
[[nodiscard]] Property propertyOf(Dwarf_Die die, unsigned attribute, const CodePoint& point);
/// Passes on the rule for the canonical frame address, which lasts only during the call.
void visitFrameAddress(const CodePoint& point, const std::function<void(std::span<Dwarf_Op>)>& visit);
/// The first entry of a location list whose range of linker's addresses is accepted.
[[nodiscard]] std::optional<std::span<Dwarf_Op>>
findLocation(Dwarf_Attribute& attribute, const std::function<bool(std::uint64_t, std::uint64_t)>& accepts);
/// The entry of a variable's location list for the view of a point; empty if it has none. Nothing if views do
/// not apply.
[[nodiscard]] std::optional<std::span<Dwarf_Op>>
findLocationInView(Dwarf_Die variable, Dwarf_Attribute& attribute, const CodePoint& point);
/// Split DWARF keeps the linker's addresses in a table of the program.
[[nodiscard]] std::uint64_t indexedAddressOf(Dwarf_Op& operation, Dwarf_Attribute* attribute);

} // namespace stopline::expression
