#include "replay/agent/images/final_process.h"

#include "gdbmi/base/process/threads.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/agent/images/image_error.h"

#include <algorithm>
#include <csignal>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

template <typename T>
std::string_view bytesOfObjects(const T* first, std::size_t count = 1) {
    return {reinterpret_cast<const char*>(first), count * sizeof(T)};
}

processor::Registers registersOf(const ImageThread& thread) {
    processor::Registers registers;
    std::ranges::copy(thread.registers, std::begin(registers.words));
    return registers;
}

class FinalProcess {
  public:
    FinalProcess(BlankProcess& process, const CheckpointImage& image)
        : m_process(process), m_image(image), m_state(image.finalState) {}

    /// gdb would read zeros from reserved memory. Beyond the end of a file, it gets an error.
    void hideUnsavedMemory() {
        const processor::Word file = m_process.call("it has no descriptor left", SYS_memfd_create,
                                                    {m_process.pass({"unsaved", sizeof "unsaved"})});
        for (const ImageRange& range : m_state.unsaved) {
            m_process.call(
                "its memory cannot be mapped", SYS_mmap,
                {range.begin, range.bytes(), PROT_NONE, MAP_FIXED | MAP_PRIVATE | MAP_NORESERVE, file});
        }
        m_process.tryCall(SYS_close, {file});
    }

    /// Nothing if the library fails in this step.
    std::optional<trace::FinalStateResult> askLibrary(trace::FinalStateRequest request) {
        constexpr processor::Word kStackBytes = 256 << 10;
        std::vector<trace::RestoredThread> threads;
        for (std::size_t i = 0; i < m_state.threads.size(); ++i) {
            if (const ImageThread& saved = m_state.threads[i]; !saved.belongsToMpi) {
                threads.push_back({.pointer = registersOf(saved).threadPointer(),
                                   .savedId = saved.id,
                                   .id = i < m_ids.size() ? m_ids[i] : 0});
            }
        }
        const std::string_view list = bytesOfObjects(threads.data(), threads.size());
        const processor::Word bytes = kStackBytes + sizeof request + list.size();
        const processor::Word room = m_process.call(
            "its new process has no memory", SYS_mmap,
            {0, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, ~processor::Word{0}});
        const processor::Word argument = room + kStackBytes;
        request.threads = argument + sizeof request;
        request.threadCount = threads.size();
        m_process.write(argument, bytesOfObjects(&request));
        m_process.write(request.threads, list);
        const trace::ImageEntry entry{.entry = m_image.entry.entry,
                                      .stack = argument,
                                      .threadPointer = registersOf(m_state.threads.front()).threadPointer()};
        const std::optional<processor::Word> result = m_process.callFunction(entry, argument);
        m_process.tryCall(SYS_munmap, {room, bytes});
        return result ? std::optional(static_cast<trace::FinalStateResult>(*result)) : std::nullopt;
    }

    /// The user can still make gdb run the process.
    void forbidSystemCalls() {
        const sock_filter code[] = {BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr)),
                                    BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_clone, 0, 1), // for its threads
                                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
                                    BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM)};
        const sock_fprog program{
            std::size(code), reinterpret_cast<sock_filter*>(m_process.passedAddress() + sizeof(sock_fprog))};
        const processor::Word address = m_process.pass(
            std::string(bytesOfObjects(&program)).append(bytesOfObjects(code, std::size(code))));
        const std::string failure = "it cannot be kept from changing files";
        m_process.call(failure, SYS_prctl, {PR_SET_NO_NEW_PRIVS, 1});
        m_process.call(failure, SYS_prctl, {PR_SET_SECCOMP, SECCOMP_MODE_FILTER, address});
    }

    void addThreads(trace::DataControl& control) {
        m_ids = {m_process.pid()};
        std::size_t ofMpi = 0;
        for (const ImageThread& thread : std::span(m_state.threads).subspan(1)) {
            const processor::Word joinWord =
                registersOf(thread).threadPointer() + processor::Word(m_state.joinWordOffset);
            m_ids.push_back(m_process.addThread(m_state.joinWordOffset != 0 ? joinWord : 0));
            if (thread.belongsToMpi && ofMpi < std::size(control.mpiThreads)) {
                control.mpiThreads[ofMpi++] = m_ids.back();
            }
        }
    }

    void setRegisters() const {
        for (std::size_t i = 0; i < m_ids.size(); ++i) {
            const ImageThread& saved = m_state.threads[i];
            // The kernel kills a process whose filter traps a system call while SIGSYS is blocked.
            const std::uint64_t blocked = saved.blockedSignals & ~process::signalBit(SIGSYS);
            const process::TracedThread thread(m_ids[i]);
            if (!thread.setRegisters(registersOf(saved)) ||
                !processor::writeVectorRegisters(m_ids[i], saved.vectors) ||
                !thread.setBlockedSignals(blocked)) {
                throw ImageError::ofSystem("its registers cannot be set");
            }
        }
    }

    void fillHeader(trace::MappingHeader& header) const {
        header.pid = m_ids.front();
        header.callerTid = m_ids[m_state.shown];
        header.eventCount = m_image.lastEvent;
        header.insideCall = m_state.insideCall ? 1 : 0;
        header.pollOpen = m_state.pollOpen ? 1 : 0;
        header.stopReason = static_cast<std::uint32_t>(m_state.reason);
        header.stopCode = m_state.code;
        header.inHold = m_state.reason != trace::StopReason::None ? 1 : 0;
        header.state = static_cast<std::uint32_t>(trace::RankState::AtGate);
    }

  private:
    BlankProcess& m_process;
    const CheckpointImage& m_image;
    const FinalState& m_state;
    std::vector<pid_t> m_ids; ///< of its threads
};

/// Follows "because". Empty if the process can run on.
std::string whyStill(const FinalState& state, trace::FinalStateResult result) {
    if (result == trace::FinalStateResult::Unconfined) {
        return "Stopline's library has failed in it";
    }
    if (state.reason != trace::StopReason::None) {
        return "it has ended the job there";
    }
    if (result == trace::FinalStateResult::InsideLibrary) {
        return state.insideCall ? "it is inside an MPI call, which needs the other ranks"
                                : "a thread is in the middle of a call that Stopline records";
    }
    return result == trace::FinalStateResult::Runs ? "" : "it has no data log";
}

} // namespace

flight::FinalStop startFinalProcess(BlankProcess& process, const CheckpointImage& image,
                                    const std::string& obstacle, trace::DataControl& control,
                                    Mapping& mapping) {
    using Step = trace::FinalStateRequest::Step;
    using Result = trace::FinalStateResult;
    const FinalState& state = image.finalState;
    FinalProcess restored(process, image);
    restored.hideUnsavedMemory();
    process.tryCall(SYS_prctl, {PR_SET_PTRACER, processor::Word(::getpid())});
    control.replay.interactive = 1;
    Result result = Result::Unconfined;
    if (obstacle.empty()) {
        const auto answer = restored.askLibrary(
            {.step = Step::Confine, .mapping = mapping.descriptor(), .savedNs = state.savedNs});
        result = answer.value_or(Result::Unconfined);
    }
    if (result == Result::Unconfined) {
        restored.forbidSystemCalls();
    }
    restored.addThreads(control);
    if (result != Result::Unconfined && !restored.askLibrary({.step = Step::Rename})) {
        throw ImageError("Stopline's library has failed in it");
    }
    process.removeScratch();
    process.leaveSystemCall();
    restored.setRegisters();
    control.replay.calls = image.logEnd.calls;
    control.replay.inCall = state.inCall ? 1 : 0;
    restored.fillHeader(mapping.header());
    process.leaveStopped();
    return {.thread = state.shown + 1,
            .pc = registersOf(state.threads[state.shown]).pc(),
            .signal = state.signal,
            .signalInfo = state.signalInfo,
            .beforeEnd = state.reason != trace::StopReason::None,
            .whyStill = obstacle.empty() ? whyStill(state, result) : obstacle};
}

} // namespace stopline::agent
