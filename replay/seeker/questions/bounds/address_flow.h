#pragma once

#include "replay/seeker/questions/bounds/value_state.h"

namespace stopline::bounds {

/// Follows pointers along all paths of one function's machine code. SiteCatalog makes one while it analyses
/// that function. The context must outlive it.
class AddressFlow {
  public:
    using Reader = std::function<std::string(Address, std::uint64_t bytes)>;
    using Visitor = std::function<void(const flow::Instruction&, const ValueState& before)>;

    /// `code` has the function's parts by their addresses. `read` is for its jump tables.
    AddressFlow(const std::map<Address, std::string>& code, const Reader& read, FlowContext& context);

    /// Visits the instructions to which a path leads from the entry.
    void forEach(const Visitor& visit);
    [[nodiscard]] bool isJumpTarget(Address address) const { return m_targets.contains(address); }

  private:
    struct Block {
        std::size_t first = 0; ///< of the instructions
        std::size_t end = 0;
        std::vector<Address> successors = {};
        std::size_t order = 0; ///< in postorder, from 1
        std::optional<ValueState> state = {};
    };
    [[nodiscard]] bool startsInstruction(Address address) const;
    [[nodiscard]] std::vector<Address> casesOf(std::size_t jump, const Reader& read) const;
    void findBlocks(const Reader& read);
    void orderBlocks();
    void solve();

    FlowContext& m_context;
    std::vector<flow::Instruction> m_instructions; ///< ascending
    std::set<Address> m_targets;
    std::map<Address, Block> m_blocks;
};

} // namespace stopline::bounds
