#pragma once

#include "replay/seeker/mechanisms/translation/thread_stream.h"
#include "replay/seeker/mechanisms/translation/x86_64/source_instruction.h"
#include "replay/seeker/mechanisms/translation/x86_64/stream_routines.h"

#include <span>

namespace stopline::translation {

struct Translation;

/// Describes instruction number `index` of the trace.
[[nodiscard]] InstructionFacts factsOf(std::span<const SourceInstruction> trace, std::size_t index,
                                       bool hasFramePointer);

/// Emits the code with which a trace writes its thread's stream. A TraceWriter owns one for its trace.
class StreamWriter {
  public:
    explicit StreamWriter(Translation& translation);

    void logCall(const Logging& logging) { call(StreamRoutine::Call, logging.call, logging.options); }
    /// `scratch` is a free register.
    void before(const SourceInstruction& one, const Logging& logging, Register scratch, bool flagsAreLive);
    /// Logs the events of an instruction in its detour. No scratch register may be held.
    void beforeCopy(const SourceInstruction& original, const Logging& events);
    void after(const Logging& logging);
    void beforeReturn();
    /// Call it after the trace.
    void writeStubs();
    /// The landing pad for all handles. Returns its link to the next pad.
    std::uint64_t writeHandlePad();

  private:
    struct Stub {
        std::uint64_t jumpEnds[2];
        std::uint64_t restore; ///< of rcx
        const SourceInstruction* instruction;
        Register scratch;
        SiteId site;
        bool skipsOwnStack;
    };
    void call(StreamRoutine routine, std::uint32_t number, CallOptions options = {});
    void setOperand(const SourceInstruction& one, Register scratch);
    void extendRun(const SourceInstruction& one, const Logging& logging, Register scratch);
    void writeStub(const Stub& stub);
    void watch(const SourceInstruction& one, const Logging::Watch& watch, Register scratch);
    /// Jumps if rcx is an address, and not negative. It changes rcx, but no flags.
    std::uint64_t jumpIfAddress();

    Translation& m_translation;
    Assembler& m_code;
    std::vector<Stub> m_stubs;
};

} // namespace stopline::translation
