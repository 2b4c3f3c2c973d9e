#include "replay/seeker/questions/peek/peek.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/function_names.h"
#include "replay/seeker/questions/peek/plain_value.h"
#include "tracelib/format/installed_copies.h"

#include <algorithm>
#include <cstring>

namespace stopline::peek {

namespace {

constexpr std::size_t kMostFrames = 256;

class PeekedThread {
  public:
    explicit PeekedThread(const Request& request) : m_request(request), m_memory(request.pid) {
        m_program = process::withoutDeleted(process::programOf(request.pid));
        m_image.map(request.pid);
    }

    [[nodiscard]] Answer answer() {
        const std::vector<SourceFrame> frames = unwind();
        Answer answer;
        if (m_request.expression.empty()) {
            std::ranges::transform(frames, std::back_inserter(answer.frames), &SourceFrame::shown);
        } else if (m_request.frame < frames.size()) {
            const SourceFrame& frame = frames[m_request.frame];
            answer.value = plainValue(m_image, m_memory, frame, m_request.expression);
            answer.scope = m_program + ' ' + frame.shown.function + ' ' + std::to_string(frame.state.code) +
                           ' ' + std::to_string(libraryHash());
        }
        return answer;
    }

  private:
    [[nodiscard]] std::size_t libraryHash() const {
        std::size_t sum = 0;
        for (const process::Mapping& mapping : process::mapsOf(m_request.pid)) {
            sum += mapping.isCode() ? std::hash<std::string>()(mapping.path) : 0;
        }
        return sum;
    }

    [[nodiscard]] std::uint64_t wordAt(std::uint64_t address) const {
        const std::uint64_t offset = address - m_request.registers[processor::kSp];
        std::uint64_t word = 0;
        if (offset >= m_request.stackTop.size() || m_request.stackTop.size() - offset < sizeof word) {
            return m_memory.word(address);
        }
        std::memcpy(&word, m_request.stackTop.data() + offset, sizeof word);
        return word;
    }

    /// Ends at the main program, as gdb does. Empty if the unwinding breaks off before.
    [[nodiscard]] std::vector<SourceFrame> unwind() {
        const debuginfo::ThreadState thread{m_request.registers,
                                            [this](std::uint64_t at) { return wordAt(at); }};
        const std::vector<debuginfo::FrameState> states = m_image.frameStates(thread, kMostFrames);
        auto state = m_request.firstAddress == 0
                         ? states.begin()
                         : std::ranges::find(states, m_request.firstAddress, &debuginfo::FrameState::pc);
        std::vector<SourceFrame> frames;
        for (; state != states.end(); ++state) {
            const std::string file = m_image.fileAt(state->code);
            if (file.empty()) {
                return {};
            }
            // The search for a missing debug file loads libdebuginfod, which takes longer than all the rest.
            if (file == m_program || (!file.starts_with("/usr/lib") && !file.starts_with("/lib") &&
                                      file.find(kInstalledCopiesFolder) == std::string::npos &&
                                      file.find("/libstopline-") == std::string::npos)) {
                std::ignore = m_image.withDebugInformation(file);
            }
            std::string symbol = m_image.symbolAt(state->code);
            symbol.erase(std::min(symbol.find('@'), symbol.size()));
            addFrames(
                frames,
                {{state->pc, debuginfo::readableFunctionName(symbol), {}, 0, file == m_program ? "" : file},
                 *state,
                 state == states.begin()});
            const bool inConstructor = state + 1 == states.end() && file.find("/ld-") != std::string::npos;
            if (symbol == "main" || debuginfo::isFortranMain(symbol) ||
                symbol.starts_with("__libc_start_main") || inConstructor) {
                return frames;
            }
        }
        return states.size() == kMostFrames ? frames : std::vector<SourceFrame>();
    }

    void addFrames(std::vector<SourceFrame>& frames, const SourceFrame& bare) {
        const auto add = [&](const debuginfo::CodeLine& line) {
            Frame& frame = frames.emplace_back(bare).shown;
            frame.function = line.function.empty() ? frame.function : line.function;
            frame.file = line.file;
            frame.line = line.line;
        };
        const debuginfo::CodeLine line = m_image.lineAt(bare.state.code).value_or(debuginfo::CodeLine());
        add(line);
        std::ranges::for_each(line.callers, add);
    }

    const Request& m_request;
    process::ProcessMemory m_memory;
    debuginfo::ProcessImage m_image;
    std::string m_program;
};

} // namespace

Answer answerPeek(const Request& request) {
    return request.registers.size() == processor::kGeneralCount + 1 ? PeekedThread(request).answer()
                                                                    : Answer();
}

} // namespace stopline::peek
