#pragma once

#include "gdbmi/debuginfo/dwarf_variables.h"
#include "replay/seeker/questions/bounds/address_flow.h"
#include "replay/seeker/questions/process_state/address_space.h"

struct Dwfl_Module;

namespace stopline::bounds {

using verify::Range;

/// The static data and the linkage of one loaded file with debug information. Addresses are the process's.
/// SiteCatalog owns it.
class ProgramFile {
  public:
    using Static = debuginfo::DwarfVariables::Static;

    explicit ProgramFile(Dwfl_Module* module);

    [[nodiscard]] Dwfl_Module* module() const { return m_module; }
    [[nodiscard]] Address bias() const { return m_bias; }
    [[nodiscard]] Range extent() const { return m_extent; }
    /// Sets the functions of the context. They refer to `read`.
    void describe(FlowContext& context, const AddressFlow::Reader& read) const;

    /// The variables that overlap the range.
    [[nodiscard]] std::vector<Static> staticsIn(Range range);
    /// The linker's object, which is the whole of a common block. Empty if there is none.
    [[nodiscard]] Range objectAt(Address address) const;

  private:
    void readRelocations(Elf* elf, Address bias);
    [[nodiscard]] std::string calleeOf(const flow::Instruction& branch,
                                       const AddressFlow::Reader& read) const;

    Dwfl_Module* m_module;
    Address m_bias = 0;
    debuginfo::DwarfVariables m_variables;
    Range m_extent{UINT64_MAX, 0};
    std::map<Address, std::string> m_linked; ///< the entries of the global offset table
    std::map<Address, Address> m_objects;
};

} // namespace stopline::bounds
