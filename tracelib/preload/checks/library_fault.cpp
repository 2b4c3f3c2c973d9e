#include "tracelib/preload/checks/library_fault.h"

#include "tracelib/preload/checkpoint/replay_layer.h"
#include "tracelib/preload/checks/memory.h"
#include "tracelib/preload/loader/exported_names.h"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>

namespace stopline::preload {

using trace::LibraryPart;

namespace {

/// Of the agent's mapping. The fault may be that the rank has lost its own view of it.
constinit char noticePath[128] = {};

bool isInLibrary(Word address) {
    return exportedNames.library().loaded().segmentAt(address) != nullptr;
}

/// Functions such as memcpy have no frame, so their caller is at the top of the stack.
bool runsLibraryCode(Word instruction, Word stack) {
    Word caller = 0;
    return isInLibrary(instruction) ||
           (exportedNames.isInLibc(instruction) && ProcessMemory::peek(stack, &caller, sizeof caller) &&
            isInLibrary(caller));
}

LibraryPart faultyPart(int signal, int code, Word address, Word instruction, Word stack) {
    using Reads = LibraryWork::Reads;
    const bool sent = code <= 0;
    if (sent || signal == SIGABRT || !runsLibraryCode(instruction, stack)) {
        return LibraryPart::None;
    }
    const LibraryWork::State work = LibraryWork::ofThisThread();
    const bool byAddress = signal == SIGSEGV || signal == SIGBUS;
    const bool isMapped = signal == SIGBUS || code == SEGV_ACCERR;
    const bool ours = !byAddress || liesAside(std::uintptr_t(address)) || isInLibrary(address) ||
                      work.reads == Reads::Accepted || (work.reads == Reads::Buffer && isMapped);
    if (!ours) {
        return LibraryPart::None;
    }
    // Every part uses the header of the trace, so leaving one out would not help.
    const bool inHeader = std::uint64_t(address - toWord(rank.header)) < trace::kHeaderBytes;
    return work.part == LibraryPart::None || (byAddress && inHeader) ? LibraryPart::Tracing : work.part;
}

} // namespace

void prepareFaultReports() {
    if (const char* path = std::getenv(trace::kMapVariable)) {
        std::snprintf(noticePath, sizeof noticePath, "%s", path);
    }
}

bool reportLibraryFault([[maybe_unused]] int signal, [[maybe_unused]] const siginfo_t& info,
                        [[maybe_unused]] const ucontext_t& context) {
    LibraryPart part = LibraryPart::None;
#ifdef __x86_64__
    const greg_t* registers = context.uc_mcontext.gregs;
    part = faultyPart(signal, info.si_code, toWord(info.si_addr), registers[REG_RIP], registers[REG_RSP]);
#endif
    if (part != LibraryPart::None && rank.owner && !replayLayer.replays()) {
        using trace::LibraryNotices;
        const std::uint32_t notice = LibraryNotices::kRaised + std::uint32_t(part);
        const long file = kernel(SYS_openat, AT_FDCWD, &noticePath, O_WRONLY | O_CLOEXEC);
        writeFully(file, &notice, sizeof notice, LibraryNotices::kOffset + offsetof(LibraryNotices, fault));
        kernel(SYS_close, file);
    }
    return part != LibraryPart::None;
}

} // namespace stopline::preload

// NOLINTNEXTLINE(readability-identifier-naming): an exported name
long stopline_faulty_part(long signal, long code, long address, long instruction, long stack) {
    return long(stopline::preload::faultyPart(int(signal), int(code), address, instruction, stack));
}
