// GCC sometimes gives a variable a location before the instructions that put its value there. gdb then shows
// another value for it. The machine code tells most of these ranges from true ones.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/frame_code.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// Recognises a location range that begins too early. FrameRecorder owns it.
class LocationCheck {
  public:
    LocationCheck(const expression::FrameCode& code, CodeMap& instructions)
        : m_code(code), m_instructions(instructions) {}

    /// The range reads the memory of `cell`, and ends with a store to it although none has begun it. The
    /// machine stands in the range.
    [[nodiscard]] bool precedesStore(const expression::LocationRange& range, const Cell& cell,
                                     const process::ProcessMemory& memory, const flow::Machine& machine);
    /// The range begins with its statement and merely names a register or memory, although arithmetic of that
    /// statement is still to come.
    [[nodiscard]] bool precedesComputation(const expression::LocationRange& range,
                                           const process::ProcessMemory& memory);

  private:
    const expression::FrameCode& m_code;
    CodeMap& m_instructions;
};

} // namespace stopline::seek
