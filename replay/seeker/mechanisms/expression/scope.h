#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/seeker/mechanisms/expression/compiler.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/names/resolver.h"

#include <map>

namespace stopline::expression {

struct AccessorCall;
struct IndexedMemory;

/// The variables that a source line can see at one of its addresses.
struct Scope : names::Viewpoint {
    CodePoint point;
    std::map<std::string, Elements> given = {}; ///< names that hide those of the program
    /// An address in the line's inlined function, if the line begins in the caller's code. Otherwise 0.
    std::uint64_t nearbyCode = 0;
    /// Where inlined calls begin at a condition's address, the condition can belong to one of their callers.
    std::vector<names::Viewpoint> callers = {};
    bool python = false; ///< The expression is Python's, and all its names are `given`.
    /// Calls of accessors are compiled too. That reads debug information and sources, so it is only done for
    /// the user's expressions.
    bool readsAccessors = false;
    const AccessorCall* call = nullptr; ///< It is set while the body of an accessor is compiled.
    /// If it is set, it gets the first array that is subscripted with a Term::Kind::Position.
    std::optional<IndexedMemory>* indexed = nullptr;
    /// If it is set, gdb finds the variables. Each one is added here, and has its address in the
    /// Term::Kind::Counter of the same number.
    std::vector<std::string>* supplied = nullptr;
    std::string program = {}; ///< This is the file with the debug information, if `point` has no module.

    [[nodiscard]] Dialect dialect() const {
        if (python) {
            return Dialect::Python;
        }
        return fortran ? Dialect::Fortran : Dialect::C;
    }

    /// Nothing if no function has the address. `file` and `line` choose among the inlined functions there.
    [[nodiscard]] static std::optional<Scope> at(const CodePoint& point, Dwarf_Die unit,
                                                 const std::string& file, int line);
    /// For a frame of gdb that shows `file` and `line`. It is the call that is inlined at `callLine`, or else
    /// the function itself.
    [[nodiscard]] static std::optional<Scope> ofFrame(const CodePoint& point, Dwarf_Die unit, int callLine,
                                                      const std::string& file, int line);
    /// For a breakpoint's condition, which has gdb's meaning. Throws Unsupported.
    [[nodiscard]] static Scope ofCondition(debuginfo::ProcessImage& image, std::uint64_t address);
    /// Nothing if the name is no variable. Throws Unsupported if it is ambiguous, or only gdb can read it.
    [[nodiscard]] std::optional<Object> variable(const std::string& name) const;
    /// The variable `name`, which the entry declares, in the place that gdb will give. See `supplied`.
    [[nodiscard]] Object suppliedVariable(const std::string& name, Dwarf_Die entry) const;
    /// The program has given the name of a function such as `sum` a meaning of its own.
    [[nodiscard]] bool hidesIntrinsic(const std::string& name) const;
    /// As hidesIntrinsic(), but a function of C counts too. The program's `sum` need not be ours, unlike its
    /// `abs`.
    [[nodiscard]] bool hidesReduction(const std::string& name) const;
};

} // namespace stopline::expression
