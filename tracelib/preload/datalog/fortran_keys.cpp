#include "tracelib/preload/datalog/fortran_keys.h"

#include "tracelib/preload/inputs/values.h"
#include "tracelib/preload/interpose.h"
#include "tracelib/preload/real.h"

#include <algorithm>
#include <string_view>

namespace stopline::preload {

namespace {

constinit std::atomic<bool> hasFortranCallbacks{false};

void createFortranKey(const char* name, void* copy, void* remove, void* key, void* state, void* error) {
    if (isProgramCode(copy) || isProgramCode(remove)) {
        hasFortranCallbacks = true;
    }
    if (void* next = nextDefinition(name)) {
        reinterpret_cast<void (*)(void*, void*, void*, void*, void*)>(next)(copy, remove, key, state, error);
    }
}

} // namespace

bool mayRunFortranCallback(const char* function) {
    constexpr std::string_view kParts[] = {"Comm_free",   "Comm_disconnect", "Type_free",   "Win_free",
                                           "dup",         "set_attr",        "delete_attr", "Attr_put",
                                           "Attr_delete", "Finalize"};
    return hasFortranCallbacks.load(std::memory_order_relaxed) &&
           std::ranges::any_of(kParts, [name = std::string_view(function)](std::string_view part) {
               return name.ends_with(part) || name.ends_with("dup_with_info");
           });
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
