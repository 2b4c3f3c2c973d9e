// Every ptrace call of the seeker goes through these functions. A failure ends the query with an error.
#pragma once

#include "gdbmi/base/processor/registers.h"

#include <cstdint>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

namespace stopline::seek {

struct PtraceCall {
    int request;
    int thread;
    std::uintptr_t data;
    std::uintptr_t address;

    PtraceCall(int what, int whom, std::uintptr_t value = 0, std::uintptr_t where = 0)
        : request(what), thread(whom), data(value), address(where) {}
    PtraceCall(int what, int whom, void* buffer, std::uintptr_t where = 0)
        : PtraceCall(what, whom, reinterpret_cast<std::uintptr_t>(buffer), where) {}
};

/// Returns errno, or 0. For destructors, and for callers that explain a failure themselves.
[[nodiscard]] int ptraceError(const PtraceCall& call);
[[noreturn]] void throwPtraceError(const PtraceCall& call, int error);
/// Throws SearchError on any failure.
void checkedPtrace(const PtraceCall& call);
/// The same, but returns false for a thread that is being killed. waitpid() then reports its end.
[[nodiscard]] bool ptraceIfAlive(const PtraceCall& call);

/// `call` is checkedPtrace or ptraceIfAlive.
auto transfer(auto call, int request, int thread, processor::Registers& registers) {
    iovec buffer{&registers, sizeof registers};
    return call({request, thread, &buffer, NT_PRSTATUS});
}

/// Returns its next wait status.
int awaitThread(int thread);
/// The stopped thread has trapped or faulted, but an interrupt was reported first.
[[nodiscard]] bool hasPendingTrap(int thread);

} // namespace stopline::seek
