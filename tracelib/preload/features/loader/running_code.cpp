#include "tracelib/preload/features/loader/running_code.h"

#include "tracelib/files/system.h"
#include "tracelib/machine/instruction_swap.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/base/spin_lock.h"

#include <linux/membarrier.h>
#include <sys/mman.h>

namespace stopline::preload {

void replaceRunningInstruction(Word site, machine::Code before, machine::Code after) {
    if (kernel(SYS_membarrier, int{MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED_SYNC_CORE}, 0) != 0) {
        return;
    }
    static constinit std::atomic<bool> isChanging{false};
    const stopline::files::sys::DeferredSignals deferred; // a handler could wait at the instruction for ever
    const SpinGuard guard(isChanging);
    // A part of the mapping would stay a mapping of its own.
    const MappedRange code = mappingOf(std::uint64_t(site));
    if (std::uint64_t(site) + before.size() > code.range.end() ||
        kernel(SYS_mprotect, code.range.begin, code.range.bytes, code.protection | PROT_WRITE) != 0) {
        return;
    }
    machine::swapInstruction(site, before, after, [] {
        kernel(SYS_membarrier, int{MEMBARRIER_CMD_PRIVATE_EXPEDITED_SYNC_CORE}, 0);
    });
    kernel(SYS_mprotect, code.range.begin, code.range.bytes, code.protection);
}

} // namespace stopline::preload
