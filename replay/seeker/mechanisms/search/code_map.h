#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// What the machine code tells without running it. The memory must have no patches. It caches the decoded
/// instructions by address, and the returned pointers are valid as long as it lives.
class CodeMap {
  public:
    /// Null if it cannot be decoded.
    [[nodiscard]] const flow::Instruction* at(const process::ProcessMemory& memory, Address address);
    /// The entry, and the heads and exits of loops. Between two of them its instructions seldom repeat.
    [[nodiscard]] std::vector<Address> regionStarts(const process::ProcessMemory& memory,
                                                    const Function& function);
    /// The address of the next instruction, also after one that cannot be decoded.
    [[nodiscard]] Address after(const process::ProcessMemory& memory, const Function& function,
                                Address address);
    /// The instructions that write to one of these registers, or cannot be decoded and may do so.
    [[nodiscard]] std::vector<Address> writersOf(const process::ProcessMemory& memory,
                                                 const Function& function,
                                                 const std::vector<flow::Part>& registers);
    /// The instruction that ends at `end`; 0 unless it changes only memory and flags.
    [[nodiscard]] Address storeBefore(const process::ProcessMemory& memory, const Function& function,
                                      Address end);
    /// The call that returns to this address; 0 if there is none.
    [[nodiscard]] Address callBefore(const process::ProcessMemory& memory, Address returnAddress);
    [[nodiscard]] std::vector<const flow::Instruction*> instructionsOf(const process::ProcessMemory& memory,
                                                                       const Function& function);

  private:
    flow::Decoder m_decoder;
    std::map<Address, std::optional<flow::Instruction>> m_instructions;
};

/// Returns false also for code without debug information.
[[nodiscard]] bool isOptimisedAt(debuginfo::ProcessImage& image, Address code);

/// Where the statement of an instruction starts in code that is not optimised. A statement's later lines
/// count as part of it.
[[nodiscard]] Address statementStart(const Function& function, Address code);

} // namespace stopline::seek
