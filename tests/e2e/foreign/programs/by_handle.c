/* Gets MPI's functions from a handle of its library, as Python's ctypes does. The argument names any library that is
 * linked with MPI. */
#include <dlfcn.h>
#include <errno.h>
#include <mpi.h>
#include <stdio.h>

static void* look_up(void* library, const char* name) {
    dlsym(library, "an_earlier_failure"); /* NOLINT(bugprone-unused-return-value) */
    errno = EDOM;
    void* function = dlsym(library, name);
    const int kept = errno == EDOM;
    const char* error = dlerror();
    printf("result: %s %d %d %s\n", name, function != NULL, kept, error != NULL ? error : "no error");
    return function;
}

int main(int argc, char** argv) {
    int rank, value = 0;
    void* library = dlopen(argv[1], RTLD_NOW);
    __typeof__(MPI_Recv)* receive = look_up(library, "MPI_Recv"); /* NOLINT(readability-redundant-parentheses) */
    __typeof__(MPI_Send)* send = look_up(library, "PMPI_Send"); /* NOLINT(readability-redundant-parentheses) */
    look_up(library, "MPI_Missing");
    look_up(dlopen("libc.so.6", RTLD_NOW), "MPI_Recv");
    printf("result: same %d\n", receive == MPI_Recv);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= 3; step++) {
        if (rank == 0) {
            receive(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* RECEIVE */
        } else {
            send(&step, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
        }
    }
    return MPI_Finalize(); /* END */
}
