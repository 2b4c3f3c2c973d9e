// Says what a name means at a line, by the scope rules of C, C++ and Fortran. The seeker's expressions and
// gdb's helpers both ask here. See resources/docs/internals/expressions.md.
#pragma once

#include "replay/seeker/mechanisms/names/entries.h"

namespace stopline::names {

/// The place from which names are looked up.
struct Viewpoint {
    Dwarf_Die unit = {};
    /// The line's function, which may be inlined, and the blocks in it; innermost first.
    Entries blocks = {};
    Entries outer = {}; ///< The scopes around that function in the source, innermost first.
    int line = 0;       ///< in the function's file; 0 if it is unknown
    bool fortran = false;
    bool optimised = false;
    Dwarf* dwarf = nullptr;              ///< of the executable or library that has the code
    std::vector<std::string> files = {}; ///< all that the process has loaded
};

struct Meaning {
    enum class Kind : std::uint8_t {
        Unknown,   ///< gdb decides
        Local,     ///< declared in the function
        Host,      ///< declared in a function around it
        Member,    ///< of `this`
        Global,    ///< a variable or constant outside of functions; `entry` may be a mere declaration
        Elsewhere, ///< as Global, but in another file, so without an `entry`
        Other,     ///< a function or a type
        Dropped,   ///< the source declares it, but the debug information lacks it
        Ambiguous,
    };
    Kind kind = Kind::Unknown;
    Dwarf_Die entry = {};
    std::vector<std::string> spellings = {}; ///< qualified: one for a global, or all that are ambiguous
    bool inScope = true;                     ///< otherwise it is only the program's one variable of that name
    std::uint64_t address = 0;    ///< The linker's address of a static variable whose `entry` lacks it.
    std::string guardedType = {}; ///< the type that a SELECT TYPE around the line has found
};

/// `name` may have scopes, as in a::b. A Fortran name is in lower case.
[[nodiscard]] Meaning resolve(const Viewpoint& from, std::string_view name);
/// The entry with the location or value of a global. Nothing if this file lacks it.
[[nodiscard]] std::optional<Dwarf_Die> definitionOf(const Viewpoint& from, Dwarf_Die global);

} // namespace stopline::names
