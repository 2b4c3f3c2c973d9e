// Writes the instructions that compute a term.
#pragma once

#include "replay/seeker/mechanisms/expression/term.h"
#include "replay/seeker/mechanisms/translation/x86_64/assembler.h"

namespace stopline::translation {

/// Offsets in the memory of a stub that evaluates. stub_frame.py knows them too.
struct StubFrame {
    static constexpr std::int64_t kGeneral = 0;  ///< rax, rcx and rdx
    static constexpr std::int64_t kControl = 24; ///< the program's mxcsr, and the stub's
    static constexpr std::int64_t kVectors = 32; ///< xmm0 and xmm1
    static constexpr std::int64_t kTemporaries = 64;
};

/// The code changes only the flags and the registers of StubFrame, and never moves the stack pointer. Each
/// result is in rax: an integer is extended by its type, and a real number has its bits there. It appends to
/// the caller's Assembler, which must outlive it.
class TermWriter {
  public:
    /// `stack` is the distance to the program's stack pointer.
    TermWriter(Assembler& out, MemoryOperand frame, std::int64_t stack)
        : m_out(out), m_frame(frame), m_stack(stack) {}

    [[nodiscard]] static std::int64_t temporaryBytes(const expression::Term& term);
    [[nodiscard]] static bool usesVectors(const expression::Term& term);

    /// These move the registers of StubFrame, and change no flags.
    void save(bool vectors);
    void restore(bool vectors);
    /// Call it after save(), for a term that uses vectors.
    void maskExceptions();
    void write(const expression::Term& term, std::int64_t temporary = StubFrame::kTemporaries);
    /// The jumps that are taken when the term fails. The caller aims them.
    [[nodiscard]] const std::vector<std::uint64_t>& failures() const { return m_failures; }

  private:
    void readRegister(unsigned number);
    void extend(expression::NumberType type, const MemoryOperand* source = nullptr);
    void convert(expression::NumberType from, expression::NumberType to);
    void combineIntegers(const std::string& operation, expression::NumberType type);
    void combineReals(const std::string& operation, expression::NumberType type);

    Assembler& m_out;
    MemoryOperand m_frame;
    std::int64_t m_stack;
    std::vector<std::uint64_t> m_failures;
};

} // namespace stopline::translation
