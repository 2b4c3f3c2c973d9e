#include "tracelib/preload/features/checkpoint/image_point.h"

#include "tracelib/format/control/image_frame.h"
#include "tracelib/machine/register_permissions.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checkpoint/confinement.h"
#include "tracelib/preload/rank/process/signals.h"

#include <csignal>

namespace stopline::preload {

namespace {

/// What the kernel knows of the process, and the agent cannot read from outside.
struct KernelState {
    SignalAction actions[NSIG];
    stack_t signalStack;
    std::uint64_t floatState;
    std::uint64_t registerPermissions;

    void save() {
        for (int number = 1; number < NSIG; ++number) {
            kernelAction(number, nullptr, &actions[number]);
        }
        kernel(SYS_sigaltstack, 0, &signalStack);
        floatState = machine::floatState();
        registerPermissions = machine::registerPermissions();
    }

    void restore() {
        machine::requestRegisterPermissions(registerPermissions);
        for (int number = 1; number < NSIG; ++number) {
            kernelAction(number, &actions[number], nullptr);
        }
        signalStack.ss_flags &= ~SS_ONSTACK;
        kernel(SYS_sigaltstack, &signalStack, 0);
        machine::setFloatState(floatState);
    }
};

constinit KernelState savedKernelState{};
constinit void* imageJump[5] = {};
constinit volatile std::size_t restoredSlot = 0;

struct EntryArea {
    alignas(16) char stack[256];
    trace::ImageFrame frame; ///< It begins where the stack ends.
};
constinit EntryArea entryArea{};

/// The caller's __builtin_setjmp() makes it save all registers, so these three suffice to unwind it.
[[gnu::noinline]] void noteCallersFrame(const void* framePointer) {
    entryArea.frame = {.magic = trace::ImageFrame::kMagic,
                       .pc = reinterpret_cast<std::uintptr_t>(__builtin_return_address(0)),
                       .stackPointer = reinterpret_cast<std::uintptr_t>(__builtin_dwarf_cfa()),
                       .framePointer = reinterpret_cast<std::uintptr_t>(framePointer)};
}

[[gnu::noinline]] void enterRestored(std::size_t slot) {
    restoredSlot = slot;
    __builtin_longjmp(imageJump, 1);
}

} // namespace

void saveKernelState() {
    savedKernelState.save();
}

void saveSignalAction(int number) {
    if (number > 0 && number < NSIG) {
        kernelAction(number, nullptr, &savedKernelState.actions[number]);
    }
}

void restoreKernelState() {
    savedKernelState.restore();
}

trace::CheckpointSlot& awaitRestoration(trace::DataControl& control, trace::ImageControl& image) {
    savedKernelState.save();
    if (__builtin_setjmp(imageJump) != 0) {
        savedKernelState.restore();
        forgetFilters();
        return control.slots[restoredSlot];
    }
    const auto address = [](auto value) { return static_cast<std::uint64_t>(toWord(value)); };
    noteCallersFrame(__builtin_frame_address(0));
    image.entry = {address(&enterRestored), address(&entryArea.frame), address(__builtin_thread_pointer()),
                   address(&control), address(kernel(SYS_brk, 0))};
    image.ready.store(1);
    futexWake(image.ready);
    while (true) {
        kernel(SYS_ppoll, 0, 0, 0, 0);
    }
}

} // namespace stopline::preload
