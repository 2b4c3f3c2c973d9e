// Keeps the functions of functions_unlogged.def from giving a replay a wrong past.
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/logs/data/data_log.h"

namespace stopline::preload {
namespace {

struct UnloggedFunction {
    enum class Treatment : std::uint8_t {
        EndsLog,
        Skipped, ///< it has no result, so a replay leaves it out
        Marks,   ///< a replay can call it, but gets another result
    };
    const char* name;
    Treatment treatment;
};

#define STOPLINE_UNLOGGED(name, treatment)                                                                   \
    {#name, UnloggedFunction::Treatment::treatment}, {"P" #name, UnloggedFunction::Treatment::treatment},
constexpr UnloggedFunction kUnloggedFunctions[] = {
#include "tracelib/format/functions/functions_unlogged.def"
};
#undef STOPLINE_UNLOGGED

template <int kCode>
int returnCode() {
    return kCode;
}

} // namespace

/// Returns the function to which the entry point jumps.
extern "C" void* stoplineChooseUnlogged(Word, Word, Word caller, int number) {
    using enum UnloggedFunction::Treatment;
    const auto& [name, treatment] = kUnloggedFunctions[number];
    const bool isPrograms = dataLog.isUsable() && !thread.inLibrary;
    const KeepErrno keep;
    const LibraryScope scope;
    CallReplayer& replayer = dataLog.replayer;
    if (isPrograms && rank.replays()) {
        if (treatment == Skipped) {
            return reinterpret_cast<void*>(&returnCode<MPI_SUCCESS>);
        }
        if (treatment == EndsLog && replayer.atEndOfLog()) {
            replayer.end(trace::PastEnd::Present, "calls %s", name);
        }
        replayer.noteDoubt(trace::kIncomplete, caller, "calls %s, whose results are not logged", name);
    } else if (isPrograms && treatment == EndsLog) {
        endDataLog(trace::DataLimit::Function);
    }
    static constinit std::atomic<void*> next[std::size(kUnloggedFunctions)] = {};
    if (next[number] == nullptr) {
        next[number] = nextDefinition(name);
    }
    return next[number] != nullptr ? next[number].load()
                                   : reinterpret_cast<void*>(&returnCode<MPI_ERR_UNSUPPORTED_OPERATION>);
}

} // namespace stopline::preload
