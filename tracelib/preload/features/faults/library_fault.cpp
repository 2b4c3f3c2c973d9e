#include "tracelib/preload/features/faults/library_fault.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/aside.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/features/loader/exported_names.h"
#include "tracelib/preload/rank/process/library_work.h"
#include "tracelib/preload/rank/process/rank.h"

#include <fcntl.h>

namespace stopline::preload {

using trace::LibraryPart;

namespace {

bool isInLibrary(Word address) {
    return exportedNames.library().loaded().segmentAt(address) != nullptr;
}

/// Functions such as memcpy have no frame.
bool runsLibraryCode(machine::CodePlace place) {
    Word caller = place.link;
    return isInLibrary(place.instruction) || (exportedNames.isInLibc(place.instruction) &&
                                              (!machine::kCallsPushReturnAddress ||
                                               peekMemory(rank.pid, place.stack, &caller, sizeof caller)) &&
                                              isInLibrary(caller));
}

LibraryPart faultyPart(int signal, int code, Word address, machine::CodePlace place) {
    using Reads = LibraryWork::Reads;
    const bool sent = code <= 0;
    if (sent || signal == SIGABRT || !runsLibraryCode(place)) {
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

bool reportLibraryFault(int signal, const siginfo_t& info, const void* context) {
    const LibraryPart part =
        faultyPart(signal, info.si_code, toWord(info.si_addr), machine::placeOf(context));
    if (part != LibraryPart::None && rank.owner && !rank.replays()) {
        using trace::LibraryNotices;
        const std::uint32_t notice = LibraryNotices::kRaised + std::uint32_t(part);
        // Through the file, because the fault may be that the rank has lost its mapping.
        const long file = openAgentFile(rank.mapPath, O_WRONLY | O_CLOEXEC);
        writeFully(file, &notice, sizeof notice, LibraryNotices::kOffset + offsetof(LibraryNotices, fault));
        kernel(SYS_close, file);
    }
    return part != LibraryPart::None;
}

} // namespace stopline::preload

// NOLINTNEXTLINE(readability-identifier-naming): an exported name
long stopline_faulty_part(long signal, long code, long address, long instruction, long stack, long link) {
    return long(stopline::preload::faultyPart(int(signal), int(code), address, {instruction, stack, link}));
}
