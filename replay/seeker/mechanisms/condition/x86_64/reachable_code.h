// Chooses the instructions of a seek::LoopCopy.
#pragma once

#include "replay/seeker/mechanisms/probe/loop_copy.h"
#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

#include <set>

namespace stopline::condition {

/// The nearest instructions that can follow the start, also in the functions that they call. It lives while
/// one loop is copied, and the request must outlive it.
class ReachableCode {
  public:
    using Instruction = translation::SourceInstruction;

    explicit ReachableCode(const seek::CopyRequest& request);

    /// A branch through a table of imports has its present target. A return pops nothing else.
    [[nodiscard]] const std::map<seek::Address, Instruction>& instructions() const { return m_instructions; }
    /// The addresses to which this return is known to lead. It can lead to others too.
    [[nodiscard]] std::set<seek::Address> returnsOf(seek::Address address) const;
    [[nodiscard]] bool watchesStores() const {
        return m_request.logged.write || !m_request.logged.otherWrites.empty();
    }

  private:
    [[nodiscard]] Instruction decode(seek::Address address);
    [[nodiscard]] bool canCopy(const Instruction& one) const;

    const seek::CopyRequest& m_request;
    flow::Decoder m_decoder;
    std::map<seek::Address, std::string> m_blocks; ///< of the memory
    std::map<seek::Address, Instruction> m_instructions;
    std::map<seek::Address, seek::Address> m_functions; ///< through which each return was first reached
    std::map<seek::Address, std::set<seek::Address>> m_returns; ///< by function
};

struct StoreOperand {
    translation::MemoryOperand memory;
    std::uint64_t bytes = 0;
};
/// Returns the store of an instruction of a ReachableCode that watches stores, or nothing if it stores
/// nothing.
[[nodiscard]] std::optional<StoreOperand> storeOf(const translation::SourceInstruction& one);

} // namespace stopline::condition
