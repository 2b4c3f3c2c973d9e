#include "replay/seeker/mechanisms/probe/lost_frames.h"

#include <algorithm>

namespace stopline::seek {

namespace {

class FrameSearch {
  public:
    FrameSearch(ProgramImage& image, const process::ProcessMemory& memory,
                const std::function<const Function*(Address)>& functionAt)
        : m_image(image), m_memory(memory), m_functionAt(functionAt) {}

    /// Each thread begins in the C library.
    [[nodiscard]] bool isWhole(const Stack& stack) const {
        return std::ranges::any_of(
            std::span(stack).last(std::min<std::size_t>(stack.size(), 2)),
            [this](const StackFrame& one) { return m_image.moduleAt(one.code) == Module::C; });
    }

    /// 0 for an indirect call; nothing if no call returns there.
    [[nodiscard]] std::optional<Address> calleeBefore(Address returnAddress) const {
        const Address size = processor::kLongestInstruction;
        const Address call =
            flow::Decoder().callBefore(m_memory.read(returnAddress - size, size), returnAddress);
        const auto decoded = flow::Decoder().decode(m_memory.read(call, size), call);
        return decoded ? std::optional(decoded->target()) : std::nullopt;
    }

    /// Empty unless each of the program's frames was called by the next. A return address can be left over.
    [[nodiscard]] Stack framesFrom(Registers registers, Address slot, Address framePointer) const {
        constexpr std::size_t kMostFrames = 256;
        registers.setPc(m_memory.word(slot) - 1);
        setStackPointer(registers, slot + sizeof(Address));
        debuginfo::ThreadState thread{registers.inDwarfOrder(),
                                      [this](Address address) { return m_memory.word(address); }};
        thread.registers[processor::kFramePointer] = framePointer;
        Stack stack;
        for (const debuginfo::UnwoundFrame& frame : m_image.files().unwind(thread, kMostFrames)) {
            const Function* inner = stack.empty() ? nullptr : stack.back().function;
            const std::optional<Address> callee = inner != nullptr ? calleeBefore(frame.pc) : 0;
            if (!callee || (*callee != 0 && m_functionAt(*callee) == nullptr &&
                            m_image.files().fileAt(frame.pc) == m_image.files().fileAt(stack.back().pc))) {
                return {};
            }
            stack.push_back({frame.code + 1, frame.code, frame.cfa, m_functionAt(frame.code)});
        }
        return isWhole(stack) && programFrame(stack) != nullptr ? stack : Stack();
    }

  private:
    ProgramImage& m_image;
    const process::ProcessMemory& m_memory;
    const std::function<const Function*(Address)>& m_functionAt;
};

} // namespace

void addLostFrames(Stack& stack, ProgramImage& image, const process::ProcessMemory& memory,
                   const Registers& registers, const std::function<const Function*(Address)>& functionAt) {
    constexpr Address kSearchedBytes = 1 << 18;
    constexpr int kMostCandidates = 200;
    constexpr std::size_t kSavedWords = 8; // the called function saves the frame pointer among these
    const FrameSearch search(image, memory, functionAt);
    const Address pc = stack.front().pc;
    if (programFrame(stack) != nullptr || image.moduleAt(pc) != Module::Other ||
        !image.files().isInSegment(pc) || search.isWhole(stack)) {
        return;
    }
    const std::string bytes = memory.read(registers.sp(), kSearchedBytes);
    std::vector<Address> words(bytes.size() / sizeof(Address));
    bytes.copy(reinterpret_cast<char*>(words.data()), words.size() * sizeof(Address));
    // The kernel's own frame still has the return addresses of earlier calls.
    const auto mayCall = [&, kernel = image.files().symbolAt(pc)](Address word) {
        if (!image.files().isInSegment(word) || image.moduleAt(word) != Module::Other) {
            return false;
        }
        const Address callee = search.calleeBefore(word).value_or(0);
        const std::string called =
            callee != 0 && functionAt(word - 1) == nullptr ? image.files().symbolAt(callee) : "";
        return called.empty() || called == kernel;
    };
    int candidates = 0;
    for (std::size_t i = 0; i < words.size() && candidates < kMostCandidates; ++i) {
        const auto callee = mayCall(words[i]) ? search.calleeBefore(words[i]) : std::nullopt;
        candidates += callee ? 1 : 0;
        const Address slot = registers.sp() + i * sizeof(Address);
        for (std::size_t back = 1; callee && functionAt(*callee) == nullptr && back <= kSavedWords; ++back) {
            const Address saved = back <= i && back < kSavedWords
                                      ? words[i - back]
                                      : registers.inDwarfOrder()[processor::kFramePointer];
            if (const Stack outer = search.framesFrom(registers, slot, saved); !outer.empty()) {
                stack.resize(1);
                stack.front().cfa = slot + sizeof(Address);
                stack.insert(stack.end(), outer.begin(), outer.end());
                return;
            }
        }
    }
}

} // namespace stopline::seek
