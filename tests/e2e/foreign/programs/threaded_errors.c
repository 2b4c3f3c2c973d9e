/* Survives errors under MPI_THREAD_MULTIPLE. With an argument, a fatal one follows. */
#include <mpi.h>
#include <stdio.h>

enum { NO_RANK = 99 };
static int handled;

static void count(MPI_Comm* comm, int* code, ...) { ++handled; }

int main(int argc, char** argv) {
    int provided, returned = 0;
    void* base;
    MPI_Comm comm;
    MPI_Win window;
    MPI_Datatype type;
    MPI_Errhandler counter;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);

    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    MPI_Comm_create_errhandler(count, &counter);
    MPI_Comm_set_errhandler(comm, counter);
    returned += MPI_Send(NULL, 0, MPI_INT, NO_RANK, 0, comm) != MPI_SUCCESS;

    MPI_Win_allocate_shared(8, 1, MPI_INFO_NULL, comm, &base, &window);
    MPI_Win_set_errhandler(window, MPI_ERRORS_RETURN);
    returned += MPI_Win_lock(MPI_LOCK_SHARED, NO_RANK, 0, window) != MPI_SUCCESS;
    MPI_Win_free(&window);

    MPI_Comm_set_errhandler(MPI_COMM_WORLD, MPI_ERRORS_RETURN);
    MPI_Comm_set_errhandler(MPI_COMM_SELF, MPI_ERRORS_RETURN);
    returned += MPI_Send(NULL, 0, MPI_INT, NO_RANK, 0, MPI_COMM_WORLD) != MPI_SUCCESS;
    returned += MPI_Type_contiguous(-1, MPI_INT, &type) != MPI_SUCCESS;
    printf("result: returned %d, handled %d\n", returned, handled);

    MPI_Comm_set_errhandler(comm, MPI_ERRORS_ARE_FATAL);
    if (argc > 1) MPI_Send(NULL, 0, MPI_INT, NO_RANK, 0, comm); /* FATAL */
    return MPI_Finalize();
}
