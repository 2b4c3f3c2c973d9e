#include "tracelib/preload/features/inputs/cycle_counter.h"

#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/features/inputs/input_call.h"
#include "tracelib/preload/features/loader/code_patcher.h"
#include "tracelib/preload/features/loader/function_table.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/varied_replay.h"

#include <algorithm>
#include <cstdlib>

namespace stopline::preload {

constinit CycleCounter cycleCounter{};

namespace {

using machine::Code;

/// Searching reads the code, perhaps from a network.
constexpr std::uint64_t kMostSearchedModuleBytes = std::uint64_t{64} << 20;
constexpr std::uint64_t kMostSearchedBytes = std::uint64_t{256} << 20;
/// After a burst of this many readings, the log takes one in so many cycles.
constexpr std::uint64_t kFreeReadings = 500'000;
constexpr std::uint64_t kCyclesPerReading = 20'000;

/// These time their own waits, gather entropy or check their code. Results do not depend on their readings.
bool readsForItself(std::string_view path) {
    constexpr std::string_view kPrefixes[] = {
        "ld-",     "linux-vdso",  "libc.",       "libc-",     "libpthread", "libomp",    "libiomp", "libgomp",
        "libtbb",  "libopenblas", "libmkl",      "libcrypto", "libgcrypt",  "libgnutls", "libcuda", "libnv",
        "libLLVM", "libjemalloc", "libtcmalloc", "libasan",   "libtsan",    "vgpreload", "libpsm"};
    path.remove_prefix(path.rfind('/') + 1);
    return std::ranges::any_of(kPrefixes,
                               [path](std::string_view prefix) { return path.starts_with(prefix); });
}

/// A function that does not decode to its very end may hold data.
bool isAllCode(Code function) {
    for (std::size_t length = 0; (length = machine::instructionLength(function)) != 0;) {
        function = function.subspan(length);
    }
    return function.empty();
}

void divert(Code code) {
    if (!machine::kHasDetours) {
        dataLog.replayer.noteUnordered(
            toWord(code.data() + machine::instructionLength(code)),
            "has code that reads the cycle counter, which the data log lacks on this processor");
        return;
    }
    const auto plan = [code](machine::HasRoom hasRoom) { return machine::planCycleDetour(code, hasRoom); };
    if (const auto detour = plan(CodePatcher::hasRoom)) {
        codePatcher.insert(*detour);
    } else if (CodePatcher::fitsAboveHeap(plan)) {
        dataLog.replayer.suspect(CodePatcher::kHeapAdvice);
    }
}

/// A replay takes the switch from the log.
bool padsSpareHeap() {
    if (!InputCall::logHas(LogRevision::SparedHeap)) {
        return false;
    }
    const LibraryScope programCode(false);
    return InputCall("the setting STOPLINE_JUMPS").run([] {
        const char* setting = std::getenv("STOPLINE_JUMPS");
        return setting == nullptr || std::string_view(setting) != "anywhere";
    }) != 0;
}

} // namespace

void CycleCounter::start() {
    // A replay skips the readings inside MPI, where a network library may poll with them.
    if (!machine::kHasDetours) {
        m_searches = InputCall::isCurrentLog();
    } else if (InputCall::isCurrentLog() && machine::handleCycleReadings(onReading, thread.inLibrary)) {
        codePatcher.start(padsSpareHeap());
        m_searches = true;
    }
}

void CycleCounter::examine(const LoadedModule& module) {
    if (!m_searches || readsForItself(module.path)) {
        return;
    }
    const LibraryScope scope;
    for (const ElfW(Phdr) & segment : module.segments) {
        Code rest(fromWord<const std::uint8_t*>(module.base + Word(segment.p_vaddr)), segment.p_filesz);
        if (segment.p_type != PT_LOAD || (segment.p_flags & (PF_X | PF_R)) != (PF_X | PF_R) ||
            rest.size() > kMostSearchedModuleBytes || m_searchedBytes > kMostSearchedBytes ||
            !isProgramCode(rest.data())) {
            continue;
        }
        m_searchedBytes += rest.size();
        while (!(rest = rest.subspan(machine::findCycleReading(rest))).empty()) {
            Code function = FunctionTable(module).around(toWord(rest.data()));
            const std::size_t left =
                function.empty() ? 1 : std::size_t(function.data() + function.size() - rest.data());
            rest = rest.subspan(std::min(left, rest.size()));
            for (function = isAllCode(function) ? function : Code(); !function.empty();) {
                const std::size_t length = machine::instructionLength(function);
                if (machine::findCycleReading(function.first(length)) == 0) {
                    divert(function);
                }
                function = function.subspan(length);
            }
        }
    }
}

/// A replay has the logged cycles, so it comes to the same decision.
bool CycleCounter::pay(std::uint64_t cycles) {
    constexpr std::uint64_t kRefund = kFreeReadings / 10; // for the places that are read less often
    m_paidUntil = std::max(m_paidUntil, cycles) + kCyclesPerReading;
    if (m_paidUntil - cycles <= kFreeReadings * kCyclesPerReading) {
        return true;
    }
    m_paidUntil -= kRefund * kCyclesPerReading;
    return false;
}

void CycleCounter::onReading(machine::CycleReading& reading, Word resume) {
    const KeepErrno keep;
    if (rank.logMode == LogMode::Off || !rank.owner) {
        return codePatcher.bypass(resume);
    }
    InputCall input("the cycle counter");
    input.of(resume % Word{machine::kSmallestPageBytes}).run([] { return 0; }, Filled::object(&reading));
    if (input.active() && !cycleCounter.pay(reading.cycles)) {
        codePatcher.bypass(resume);
        if (input.replayed()) {
            dataLog.replayer.noteDoubt(trace::kIncomplete, 0,
                                       "reads the cycle counter more often than the data log follows");
        }
    }
    reading.cycles += std::uint64_t(variedReplay.advanceClocks());
}

} // namespace stopline::preload
