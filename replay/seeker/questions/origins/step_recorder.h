#pragma once

#include "replay/seeker/questions/origins/instruction_trace.h"

namespace stopline::seek {

/// Single-steps one probe and records its instructions. Long calls run at full speed. InstructionTracer makes
/// one for a trace, and the probe must outlive it.
class StepRecorder {
  public:
    /// The calls in `lastStack` are still under way at the end, so they are never left out.
    StepRecorder(Probe& probe, ProgramImage& image, CodeMap& code, Stack lastStack);

    /// The probe is at `from`. If it enters a loop that cannot be left out, it stops and returns a hit in it.
    [[nodiscard]] std::optional<Hit> record(const Position& from, const Mark& to);
    [[nodiscard]] InstructionTrace& trace() { return m_trace; }

  private:
    /// A frame of the probe.
    struct Call {
        Address cfa = 0;
        Address returnAddress = 0;
        std::shared_ptr<const Activation> caller = {};
        std::optional<std::size_t> step = {}; ///< of its call instruction, if that was recorded
        std::uint64_t executedBefore = 0;
        int loops = 0;
        bool math = false;
        std::vector<flow::Part> vectors = {}; ///< see mathFlows()
    };

    void noteMath(Address pc, Module module);
    void leaveReturnedCalls();
    [[nodiscard]] Module moduleAt(Address pc);
    [[nodiscard]] bool mayLeaveOut(const Call& call) const;
    [[nodiscard]] bool isTooLong(const Call& call) const;
    /// Returns the instruction; null if it cannot be decoded.
    const flow::Instruction* addStep(const Hit& hit);
    /// These return nothing if the destination comes first.
    std::optional<Position> leaveOutCall(const Hit& hit, const Mark& to, Module module);
    std::optional<Position> passDetour(const DetourView::Patch& patch, const Position& from, const Mark& to);
    std::optional<Position> runTo(Address pc, Address sp, const Position& from, const Mark& to);

    Probe& m_probe;
    ProgramImage& m_image;
    CodeMap& m_code;
    Stack m_lastStack;
    InstructionTrace m_trace;
    std::vector<Call> m_calls;           ///< outermost first
    std::map<Address, Module> m_modules; ///< by page
    std::uint64_t m_executed = 0;
    bool m_mayEnter = true; ///< the next instruction can be the first of a function
};

} // namespace stopline::seek
