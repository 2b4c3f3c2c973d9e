#include "tracelib/preload/features/faults/signal_frame.h"

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

namespace {

__thread const trace::SignalFrame* outermostSignalFrame __attribute__((tls_model("initial-exec")));

std::uint64_t addressOfObject(const void* object) {
    return reinterpret_cast<std::uint64_t>(object);
}

/// Null in a replay, and in a fork of the program.
trace::EndControl* ownEndControl() {
    const bool isRecorded = rank.dataControl != nullptr && rank.dataControl->end.entry != 0 && rank.owner &&
                            !rank.replays() && kernel(SYS_getpid) == rank.pid;
    return isRecorded ? &rank.dataControl->end : nullptr;
}

} // namespace

SignalFrameScope::SignalFrameScope(const siginfo_t& info, const void* context)
    : m_frame{.context = addressOfObject(context), .info = addressOfObject(&info)} {
    // An abandoned frame can have had this very address, so the check is written last.
    if (currentSignal() == 0) {
        m_frame.check = trace::SignalFrame::checkOf(addressOfObject(&m_frame));
        // GCC does not see that the destructor clears the pointer.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdangling-pointer"
        outermostSignalFrame = &m_frame;
#pragma GCC diagnostic pop
    }
}

SignalFrameScope::~SignalFrameScope() {
    if (outermostSignalFrame != &m_frame) {
        return;
    }
    outermostSignalFrame = nullptr;
    if (trace::EndControl* control = ownEndControl(); control != nullptr && control->handlingThread != 0) {
        auto self = static_cast<std::int32_t>(kernel(SYS_gettid));
        control->handlingThread.compare_exchange_strong(self, 0);
    }
}

void SignalFrameScope::announceHandler() const {
    if (trace::EndControl* control = ownEndControl();
        control != nullptr && outermostSignalFrame == &m_frame) {
        control->handledFrame = addressOfObject(&m_frame);
        control->handlingThread = static_cast<std::int32_t>(kernel(SYS_gettid));
    }
}

[[gnu::noinline]] int SignalFrameScope::currentSignal() {
    using trace::SignalFrame;
    const SignalFrame* frame = outermostSignalFrame;
    const std::uint64_t address = addressOfObject(frame);
    const bool isEntered = SignalFrame::isAbove(address, addressOfObject(__builtin_frame_address(0))) &&
                           frame->check == SignalFrame::checkOf(address);
    return isEntered ? fromWord<const siginfo_t*>(toWord(frame->info))->si_signo : 0;
}

std::int64_t SignalFrameScope::offsetInThread() {
    return toWord(&outermostSignalFrame) - toWord(__builtin_thread_pointer());
}

} // namespace stopline::preload
