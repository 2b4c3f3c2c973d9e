// The lookup behind the generated Fortran entry points.
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/rank/mpi/fortran.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>

namespace stopline::preload {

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
