#pragma once

#include "replay/seeker/mechanisms/translation/sampling.h"
#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

namespace stopline::translation {

struct Translation;

/// Emits the code that logs one instruction. It changes only the scratch register. TraceWriter makes one for
/// each such instruction.
class SampleWriter {
  public:
    SampleWriter(Translation& translation, const SourceInstruction& instruction, Register scratch);

    void before(const Sampling& sampling);
    void after(const Sampling& sampling);
    void advanceEpoch();

  private:
    [[nodiscard]] MemoryOperand next() const;
    void write(const Sampling::Part& part);
    void writeMemory(std::uint32_t bytes);
    void writeVector(int number, std::uint32_t bytes);

    Translation& m_translation;
    Assembler& m_code;
    const SourceInstruction& m_instruction;
    Register m_scratch;
    std::int64_t m_offset = 0; ///< in the sample
};

} // namespace stopline::translation
