#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/translation/sampling.h"

#include <span>

namespace stopline::dependences {

enum class Owner : std::uint8_t {
    Author,
    Library,
    Libc,
    Generated, ///< such as the detour of an atomic instruction, which follows no calling convention
    Threads,   ///< OpenMP: only its stores count
    /// Stopline and the loader. Only their stores count, and so it is with the libraries that they call.
    Runtime,
};

using Sample = const std::uint64_t*;

/// What the record keeps of each execution of an instruction. The folder of the processor implements this
/// file. One instruction, with the layout of its samples. SiteTable owns it.
class Site {
  public:
    Site(flow::Instruction decoded, Owner ownedBy, bool mayBeFaulty);

    [[nodiscard]] bool isRecorded() const;
    [[nodiscard]] const translation::Sampling& sampling() const { return m_sampling; }
    [[nodiscard]] std::uint32_t words() const { return m_words; }

    /// The flows of one execution, without values. They stay valid until the next call.
    [[nodiscard]] std::span<const flow::Flow> flowsIn(Sample sample, std::uint64_t threadPointer);
    /// The registers that choose the way of a jump or the target of a call.
    [[nodiscard]] const std::vector<flow::Part>& choosers() const { return m_choosers; }
    /// A 32-bit sum or product of positive numbers has not fitted.
    [[nodiscard]] bool overflows(Sample sample) const;
    /// It has stored an integer or a pointer that is nearly zero as a floating-point number.
    [[nodiscard]] bool storesNoReal(Sample sample) const;

    /// Returns where the return address of a call or a return lies.
    [[nodiscard]] std::uint64_t returnSlot(Sample sample) const;
    /// The first argument of a call, or the result of a return.
    [[nodiscard]] std::uint64_t passedWord(Sample sample) const;

    flow::Instruction instruction;
    Owner owner;
    bool savesRegister = false; ///< The instruction saves or restores a register.
    bool scrambles = false;
    bool loadsFixedAddress = false;
    bool isSystemCall = false;

  private:
    class SampledMachine;
    /// A part of m_flows whose address changes from execution to execution.
    struct Moving {
        std::size_t flow;
        int source; ///< It is -1 for the destination.
        std::uint64_t offset;
        int base; ///< This and `index` number words of the sample. They are -1 if there is none.
        int index;
        std::uint64_t scale;
        bool threadLocal;
    };

    /// Returns its first word.
    int record(flow::Location at, std::uint64_t bytes = 8);
    int recordValue(const flow::Part& part);
    void recordAddresses();
    void recordChoices();
    void recordSuspects();

    translation::Sampling m_sampling;
    std::uint32_t m_words = 0;
    std::vector<flow::Flow> m_flows;
    std::vector<Moving> m_moving;
    std::vector<flow::Part> m_choosers;
    bool m_varies = false;       ///< its flows depend on more than addresses
    std::vector<int> m_integers; ///< the words of the operands that may overflow
    int m_stored = -1;
};

/// The registers that a function need not preserve.
[[nodiscard]] std::vector<flow::Part> scratchRegisters();

} // namespace stopline::dependences
