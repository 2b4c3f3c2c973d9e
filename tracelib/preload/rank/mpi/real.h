// The functions of the MPI library itself.
#pragma once

#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/rank/mpi/dialect.h"

#include "tracelib/format/functions/function_forms.h"

namespace stopline::preload {

/// Functions that the wrappers call for their own purposes; all local.
#define STOPLINE_HELPERS(X)                                                                                  \
    X(Type_size)                                                                                             \
    X(Type_dup)                                                                                              \
    X(Type_get_extent)                                                                                       \
    X(Type_get_true_extent)                                                                                  \
    X(Pack)                                                                                                  \
    X(Pack_size)                                                                                             \
    X(Type_free)                                                                                             \
    X(Comm_rank)                                                                                             \
    X(Comm_size)                                                                                             \
    X(Comm_remote_size)                                                                                      \
    X(Comm_test_inter)                                                                                       \
    X(Comm_group)                                                                                            \
    X(Comm_remote_group)                                                                                     \
    X(Comm_get_parent)                                                                                       \
    X(Info_get)                                                                                              \
    X(Comm_get_attr)                                                                                         \
    X(Group_size)                                                                                            \
    X(Group_translate_ranks)                                                                                 \
    X(Win_get_group)                                                                                         \
    X(Group_free)                                                                                            \
    X(Comm_set_errhandler)                                                                                   \
    X(Comm_call_errhandler)                                                                                  \
    X(Errhandler_free)                                                                                       \
    X(Comm_get_errhandler)                                                                                   \
    X(Win_get_errhandler)                                                                                    \
    X(Error_class)                                                                                           \
    X(Query_thread)                                                                                          \
    X(Topo_test)                                                                                             \
    X(Cartdim_get)                                                                                           \
    X(Graph_neighbors_count)                                                                                 \
    X(Dist_graph_neighbors_count)

/// One pointer a function, all found at once: null before, and where the MPI library lacks the function.
struct RealTable {
#define STOPLINE_FUNCTION(name, class_, ...) decltype(&PMPI_##name) name;
#include "tracelib/format/functions.def"
#if STOPLINE_HAS_MPI4
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
#define STOPLINE_HELPER(name) decltype(&PMPI_##name) name;
    STOPLINE_HELPERS(STOPLINE_HELPER)
#undef STOPLINE_HELPER
};

#if STOPLINE_HAS_MPI4
/// The list of MPI_Pready_list is const since MPICH 4.2.
template <typename List>
List partitionListOf(int (*)(int, List, MPI_Request));
using PartitionList = decltype(partitionListOf(&PMPI_Pready_list));
#endif

/// True when the process has had MPI from its start (this library is loaded before it).
bool mpiIsLinked();
/// Fills `real` and `predefined` where that has not been done; false when there is no MPI or not this
/// dialect's. Calls the dynamic linker the first time only. Keeps errno.
bool findReal();
/// Address of a variable of the MPI library; null if there is none.
void* findMpiData(const char* name);

/// Lets MPI work on what is under way, without any effect on the program. Not before MPI_Init has returned.
void makeProgress();

} // namespace stopline::preload
