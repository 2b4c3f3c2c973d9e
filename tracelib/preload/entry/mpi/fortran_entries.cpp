// The Fortran entry points that are not generated, and the lookup behind those that are.
#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/mpi/fortran.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace stopline::preload {

namespace {

void createFortranKey(const char* name, void* copy, void* remove, void* key, void* state, void* error) {
    if (isProgramCode(copy) || isProgramCode(remove)) {
        dataLog.callbacks.noteFortranKey();
    }
    if (void* next = nextDefinition(name)) {
        reinterpret_cast<void (*)(void*, void*, void*, void*, void*)>(next)(copy, remove, key, state, error);
    }
}

} // namespace

static_assert(offsetof(ThreadState, fortranCaller) == 16 && offsetof(ThreadState, fortranCallerBefore) == 24,
              "STOPLINE_TRAMPOLINE stores them there");
extern "C" void* stoplineTrampolineNext[];
extern "C" const int stoplineTrampolineName[]; // offsets from this table

/// Called from the assembly with the number of an entry point; returns where to go on.
extern "C" void* stoplineFindFortran(Word, Word, Word, int number) {
    const int savedErrno = errno;
    const char* name = reinterpret_cast<const char*>(stoplineTrampolineName) + stoplineTrampolineName[number];
    void* next = nextDefinition(name);
    if (next == nullptr) {
        std::fprintf(stderr, "stopline: undefined symbol: %s\n", name);
        std::abort();
    }
    noteFortranLayer(next);
    // The entry points of mpi_f08 call the older ones in another library, and that one calls C.
    if (void* older = nextDefinition("mpi_init_"); older != nullptr) {
        noteFortranLayer(older);
    }
    stoplineTrampolineNext[number] = next;
    errno = savedErrno;
    return next;
}

} // namespace stopline::preload

#define STOPLINE_FORTRAN_KEY(name)                                                                           \
    STOPLINE_EXPORT void name(void* copy, void* remove, void* key, void* state, void* error) {               \
        stopline::preload::createFortranKey(#name, copy, remove, key, state, error);                         \
    }
STOPLINE_FORTRAN_KEY(mpi_keyval_create_)
STOPLINE_FORTRAN_KEY(mpi_comm_create_keyval_)
STOPLINE_FORTRAN_KEY(mpi_type_create_keyval_)
STOPLINE_FORTRAN_KEY(mpi_win_create_keyval_)
STOPLINE_FORTRAN_KEY(mpi_comm_create_keyval_f08_)
STOPLINE_FORTRAN_KEY(mpi_type_create_keyval_f08_)
STOPLINE_FORTRAN_KEY(mpi_win_create_keyval_f08_)
