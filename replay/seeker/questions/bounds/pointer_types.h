#pragma once

#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/questions/bounds/program_file.h"

#include <span>

namespace stopline::bounds {

/// What a pointer is declared to point to.
struct Pointee {
    Dwarf_Die type = {};
    std::string prefix = {}; ///< of its members, such as "grid->"; empty if it has no name
};

/// The variables of all scopes of a function, each with its scope.
[[nodiscard]] std::vector<std::pair<Dwarf_Die, Dwarf_Die>> variablesOf(Dwarf_Die function);
[[nodiscard]] bool isFortran(Dwarf_Die entry);
/// A struct, a class or a derived type.
[[nodiscard]] bool isRecord(Dwarf_Die type);

/// Remembers which records have an array among their members. SiteCatalog owns it.
class ArrayHolders {
  public:
    [[nodiscard]] bool contains(Dwarf_Die type);

  private:
    std::map<const void*, bool> m_known;
};

/// Finds the types of a function's bases, by the variables that hold them or lead to them. It lives while
/// SiteCatalog analyses that function.
class PointerTypes {
  public:
    /// Tells the context about the variables of the frame.
    PointerTypes(ProgramFile& file, Dwarf_Die function, FlowContext& context, ArrayHolders& holders);

    /// Call it for each instruction before the first call of pointeeOf().
    void visit(Address instruction, const ValueState& state, const std::vector<Access>& accesses);
    [[nodiscard]] std::optional<Pointee> pointeeOf(BaseId base, int depth = 0);
    /// Without optimisation, each variable has one location, in memory.
    [[nodiscard]] bool isOptimised() const {
        return m_hasLists || !m_inRegisters.empty() || m_inFrame.empty();
    }

  private:
    struct Local {
        Dwarf_Die variable;
        bool isReference; ///< its location holds its address
    };
    void addLocations(Dwarf_Die variable, ArrayHolders& holders);
    void addLocation(Dwarf_Die variable, Range code, const debuginfo::LocationExpression& location,
                     ArrayHolders& holders);
    [[nodiscard]] std::optional<Pointee> targetOf(const Local& local, std::uint64_t offset = 0) const;
    [[nodiscard]] std::optional<Pointee> pointerIn(Dwarf_Die type, std::uint64_t offset,
                                                   const std::string& name) const;
    [[nodiscard]] std::optional<Pointee> memberPointer(const Pointee& record, std::uint64_t offset) const;
    void note(const Value& value, const std::optional<Pointee>& pointee);

    ProgramFile& m_file;
    FlowContext& m_context;
    bool m_fortran;
    bool m_hasLists = false;
    std::optional<std::int64_t> m_frameBase;                          ///< from kFrame
    std::multimap<Address, std::pair<unsigned, Local>> m_inRegisters; ///< by the start of that location
    std::multimap<std::int64_t, Local> m_inFrame;
    std::map<BaseId, Pointee> m_held;
};

} // namespace stopline::bounds
