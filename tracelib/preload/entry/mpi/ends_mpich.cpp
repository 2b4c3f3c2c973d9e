// MPICH's way out after an error, through its function that calls the error handler of a communicator or
// window: where that handler is to end the job, the rank stops first. And nobody hears of errors in what the
// wrappers ask MPI for their own purposes: the user's own call is to report what is wrong with its arguments.
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/entry/stages/fatal_end.h"
#include "tracelib/preload/features/trace/frame.h"

using namespace stopline::preload;

namespace {

/// Both kinds of object begin with their handle.
struct ObjectHead {
    int handle;
};

#ifdef STOPLINE_DIALECT_ABI
// In MPICH's library for the standard ABI, the handle of an object that the program has made is its address.
MPI_Comm handleOfComm(ObjectHead* comm) {
    constexpr int kWorld = 0x44000000;
    return comm->handle == kWorld ? MPI_COMM_WORLD : comm->handle == kWorld + 1 ? MPI_COMM_SELF : reinterpret_cast<MPI_Comm>(comm);
}
MPI_Win handleOfWindow(ObjectHead* win) {
    return reinterpret_cast<MPI_Win>(win);
}
#else
MPI_Comm handleOfComm(ObjectHead* comm) {
    return comm->handle;
}
MPI_Win handleOfWindow(ObjectHead* win) {
    return win->handle;
}
#endif

constexpr int kFatalBit = 0x80; ///< of an error code: no handler may go on

/// An object without a handler has the world's. The pointer's offset depends on MPICH's version, so this looks
/// for a pointer to an object with the handle of an error handler.
bool holdsFatalHandler(const ObjectHead* object) {
    constexpr std::size_t kSearchedWords = 48;
    constexpr std::uint32_t kBuiltIn = 0x54000000; // the first one is MPI_ERRORS_ARE_FATAL
    constexpr std::uint32_t kAbort = kBuiltIn + 3;
    Word words[kSearchedWords];
    const bool isRead = peekMemory(rank.pid, toWord(object), words, sizeof words);
    for (const Word word : std::span(words, isRead ? kSearchedWords : 0)) {
        if (std::uint32_t handle = 0; word != 0 && peekMemory(rank.pid, word, &handle, sizeof handle) && handle >= kBuiltIn &&
                                      (handle ^ kBuiltIn) << 2U >> 18U == 0) { // any storage class, and a small index
            return handle == kBuiltIn || handle == kAbort;
        }
    }
    const Word world = worldErrorHandler;
    return world == 0 || world == toWord(MPI_ERRORS_ARE_FATAL) || world == toWord(MPI_ERRORS_ABORT);
}

template <typename Handle>
bool endsJob(const ObjectHead* object, Handle handle, int code, int (*ask)(Handle, MPI_Errhandler*)) {
    if (rank.multiple) { // MPICH holds its lock, and would abort at a further call
        return (code & kFatalBit) != 0 || holdsFatalHandler(object);
    }
    const Asking asking;
    MPI_Errhandler handler = MPI_ERRORS_ARE_FATAL;
    if ((code & kFatalBit) != 0 || ask(handle, &handler) != MPI_SUCCESS) {
        return true;
    }
    const bool fatal = handler == MPI_ERRORS_ARE_FATAL || handler == MPI_ERRORS_ABORT;
    if (handler != MPI_ERRHANDLER_NULL) {
        mpi.real.Errhandler_free(&handler); // what was asked for has been counted; a predefined one bears it
    }
    return fatal;
}

void stopAtError(bool fatal, int code) {
    if (fatal) {
        stopBeforeEnd(stopline::trace::StopReason::MpiError, static_cast<int>(errorClass(code)));
    }
}

bool isOurs() {
    return rank.owner && rank.phase != Phase::Outside;
}

} // namespace

STOPLINE_EXPORT int MPIR_Err_return_comm(ObjectHead* comm, const char* function, int code) {
    if (thread.asking) {
        return code;
    }
    if (isOurs() && rank.phase != Phase::Finalized) {
        // Errors without a communicator go to the world's handler.
        stopAtError(endsJob(comm, comm != nullptr ? handleOfComm(comm) : MPI_COMM_WORLD, code, mpi.real.Comm_get_errhandler),
                    code);
    }
    const auto next =
        reinterpret_cast<decltype(&MPIR_Err_return_comm)>(nextDefinition("MPIR_Err_return_comm"));
    return next == nullptr ? code : next(comm, function, code);
}

STOPLINE_EXPORT int MPIR_Err_return_win(ObjectHead* win, const char* function, int code) {
    if (thread.asking) {
        return code;
    }
    if (isOurs() && win != nullptr) {
        stopAtError(endsJob(win, handleOfWindow(win), code, mpi.real.Win_get_errhandler), code);
    }
    const auto next = reinterpret_cast<decltype(&MPIR_Err_return_win)>(nextDefinition("MPIR_Err_return_win"));
    return next == nullptr ? code : next(win, function, code);
}
