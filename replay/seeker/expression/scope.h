#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/seeker/expression/compiler.h"
#include "replay/seeker/expression/location.h"

#include <map>

namespace stopline::expression {

/// The names that a source line can see at one of its addresses.
struct Scope {
    CodePoint point;
    Dwarf_Die unit = {};
    /// The line's function, which may be inlined, and the blocks in it; innermost first.
    std::vector<Dwarf_Die> blocks = {};
    std::vector<Dwarf_Die> hosts = {}; ///< the functions and blocks that contain a nested function
    bool fortran = false;
    std::map<std::string, Evaluator> given = {}; ///< names that hide those of the program

    /// Nothing if no function has the address. `file` and `line` choose among the inlined functions there.
    /// Without a file it is the innermost one, as for a condition in gdb.
    [[nodiscard]] static std::optional<Scope> at(const CodePoint& point, Dwarf_Die unit,
                                                 const std::string& file, int line);
    /// For a breakpoint's condition, which has gdb's meaning. Throws Unsupported.
    [[nodiscard]] static Scope ofCondition(debuginfo::ProcessImage& image, std::uint64_t address);
    /// These throw Unsupported if only gdb can tell which variable is meant.
    [[nodiscard]] std::optional<Dwarf_Die> findLocal(std::string_view name) const;
    [[nodiscard]] std::optional<Dwarf_Die> findGlobal(std::string_view name) const;
};

} // namespace stopline::expression
