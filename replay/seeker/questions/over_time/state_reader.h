#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/protocol/state_protocol.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/questions/process_state/readable_memory.h"

#include <exception>

namespace stopline::states {

/// A rank at one moment: a probe, or an image.
struct StoppedRank {
    verify::ReadableMemory& memory;
    /// These are the general registers in DWARF's order, and the pc. There are none if they are unknown.
    std::vector<std::uint64_t> registers = {};
    std::function<std::string(unsigned number)> vectorRegister = {};
};

/// Answers one question at many moments of a rank, in any language. It keeps the terms that it has compiled,
/// so the files must stay mapped as they are. They and the question must outlive it.
class StateReader {
  public:
    using ValueVisitor = std::function<void(std::vector<double>)>;

    StateReader(debuginfo::ProcessImage& files, const Question& question)
        : m_files(files), m_question(question) {}

    /// It leaves Reading::event to the caller.
    [[nodiscard]] Reading read(const StoppedRank& rank);
    /// Visits all elements of the expression, some at a time. Throws Unsupported or NoValue.
    ElementsRead readElements(const StoppedRank& rank, const ValueVisitor& visit);

  private:
    /// A function of the source, which may be inlined.
    struct Frame {
        debuginfo::FrameState state;
        seek::SourceFrame source;
        bool hasAllRegisters = false;
    };
    using FrameKey = std::pair<seek::Address, seek::SourceFrame>;

    struct Compiled {
        Formula formula;
        std::vector<std::pair<OverRanks, expression::Term>> operands;
        std::exception_ptr refusal;
    };

    [[nodiscard]] const seek::SourceStack& sourceFramesAt(seek::Address code);
    /// Returns the frames with source lines, outermost first.
    [[nodiscard]] std::vector<Frame> framesOf(const StoppedRank& rank);
    [[nodiscard]] bool hasLoop(const Frame& frame) const;
    [[nodiscard]] expression::Scope scopeOf(const Frame& frame);
    [[nodiscard]] const Compiled& compiledFor(const Frame& frame);
    void readIntegers(const StoppedRank& rank, const Frame& frame, Reading& reading);
    void readCompiled(const StoppedRank& rank, const std::vector<Frame>& frames, Reading& reading);

    debuginfo::ProcessImage& m_files;
    const Question& m_question;
    std::map<seek::Address, seek::SourceStack> m_sourceFrames;
    std::map<FrameKey, Compiled> m_compiled;
    std::map<FrameKey, std::map<std::string, expression::Term>> m_integers;
};

} // namespace stopline::states
