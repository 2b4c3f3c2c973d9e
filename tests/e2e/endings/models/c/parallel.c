#include "model.h"

#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

#define CHECKED(call) REQUIRE((call) == MPI_SUCCESS, #call)

int my_rank, rank_count;

void start_parallel(int* argc, char*** argv) {
    int provided;
    CHECKED(MPI_Init_thread(argc, argv, MPI_THREAD_FUNNELED, &provided));
    CHECKED(MPI_Comm_rank(MPI_COMM_WORLD, &my_rank));
    CHECKED(MPI_Comm_size(MPI_COMM_WORLD, &rank_count));
}

void stop_parallel(void) {
    CHECKED(MPI_Finalize());
}

void fatal(const char* message, const char* file, int line) {
    fprintf(stderr, "ERROR: %s (%s:%d)\n", message, file, line);
    MPI_Abort(MPI_COMM_WORLD, 3);
}

double* new_field(int size) {
    double* field = calloc(size, sizeof *field);
    REQUIRE(field != NULL, "out of memory");
    return field;
}

double wall_time(void) {
    return MPI_Wtime();
}

void broadcast(double* values, int count, int root) {
    CHECKED(MPI_Bcast(values, count, MPI_DOUBLE, root, MPI_COMM_WORLD));
}

double global_sum(double part) {
    double sum;
    CHECKED(MPI_Allreduce(&part, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD));
    return sum;
}

static void shift(const double* sent, int to, double* received, int from) {
    CHECKED(MPI_Sendrecv(sent, 1, MPI_DOUBLE, to, 0, received, 1, MPI_DOUBLE, from, 0, MPI_COMM_WORLD,
                         MPI_STATUS_IGNORE));
}

void exchange_ghosts(double* field, int cells) {
    const int left = my_rank > 0 ? my_rank - 1 : MPI_PROC_NULL;
    const int right = my_rank + 1 < rank_count ? my_rank + 1 : MPI_PROC_NULL;
    shift(&field[1], left, &field[cells + 1], right);
    shift(&field[cells], right, &field[0], left);
}
