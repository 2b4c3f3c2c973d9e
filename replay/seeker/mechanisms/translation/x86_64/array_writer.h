#pragma once

#include "replay/seeker/mechanisms/translation/array_check.h"
#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"

namespace stopline::translation {

struct Translation;
struct TrapSite;

/// Emits the code for ArrayChecks. A TraceWriter owns it. Call writeStubs() after the trace.
class ArrayWriter {
  public:
    /// From a check's breakpoint instruction to its window.
    static constexpr std::uint64_t kWindowDistance = 6;

    explicit ArrayWriter(Translation& translation) : m_translation(translation) {}

    /// Changes no flags. No scratch register may be held.
    void save(const PointerSave& save);
    /// `site` has the scratch register.
    void check(const ArrayCheck& check, const SourceInstruction& instruction, TrapSite site, bool keepsFlags);
    void writeStubs();

  private:
    struct Stub {
        std::uint64_t jumpEnd = 0;
        const SourceInstruction* instruction = nullptr;
        Register block = NoRegister; ///< it points to the checked memory, in place of an operand
        std::uint64_t start = 0;     ///< of the check, and its key among the traps until the stub is written
        std::vector<std::pair<std::uint64_t, std::size_t>> fields = {}; ///< the uses of its window's fields
    };
    void loadTable(Register to);
    void loadAddress(const Stub& stub, Register to);
    void compare(const ArrayCheck& check, const TrapSite& site, Stub& stub);

    Translation& m_translation;
    std::vector<Stub> m_stubs;
};

} // namespace stopline::translation
