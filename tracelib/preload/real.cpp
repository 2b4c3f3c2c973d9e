#include "tracelib/preload/real.h"

#include "tracelib/preload/loader/mpi_names.h"

#include <cerrno>
#include <cstring>
#include <dlfcn.h>

namespace stopline::preload {

RealTable real;
Predefined predefined;

namespace {

bool found = false;
bool rightDialect = false;

/// Other MPIs may have all the names, but other constants behind them.
bool isOfDialect(decltype(real.Init) init) {
    Dl_info info{};
    if (dladdr(reinterpret_cast<void*>(init), &info) == 0 || info.dli_fname == nullptr) {
        return true;
    }
    const char* base = std::strrchr(info.dli_fname, '/');
    return !isForeignLibrary(base == nullptr ? info.dli_fname : base + 1);
}

} // namespace

/// A program may load MPI late and for itself only (python does): then RTLD_NEXT does not see it.
void* nextDefinition(const char* name) {
    void* address = dlsym(RTLD_NEXT, name);
    return address != nullptr ? address : findInMpiModules(name);
}

void* findMpiData(const char* name) {
    // The program may hold its own copy of the library's data: the default order finds the one in use.
    void* address = dlsym(RTLD_DEFAULT, name);
    return address != nullptr ? address : findInMpiModules(name);
}

bool mpiIsLinked() {
    return dlsym(RTLD_NEXT, "PMPI_Init") != nullptr;
}

bool findReal() {
    if (found) {
        return rightDialect;
    }
    const int savedErrno = errno;
#define STOPLINE_FUNCTION(name, class_, ...)                                                                 \
    real.name = reinterpret_cast<decltype(real.name)>(nextDefinition("PMPI_" #name));
#include "tracelib/format/functions.def"
#if STOPLINE_HAS_MPI4
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
#define STOPLINE_HELPER(name)                                                                                \
    real.name = reinterpret_cast<decltype(real.name)>(nextDefinition("PMPI_" #name));
    STOPLINE_HELPERS(STOPLINE_HELPER)
#undef STOPLINE_HELPER
    rightDialect = real.Init != nullptr && isOfDialect(real.Init) && findPredefined(predefined, findMpiData);
    // Before MPI is there nothing is settled: a later call looks again.
    found = real.Init != nullptr;
    errno = savedErrno;
    return rightDialect;
}

} // namespace stopline::preload
