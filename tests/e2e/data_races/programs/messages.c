/* Each thread exchanges messages with the other rank. */
#include "fix.h"

#include <mpi.h>
#include <omp.h>

double out[2][8], in[2][8];

int main(int argc, char** argv) {
    int level, rank;
    MPI_Datatype column;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Type_vector(4, 1, 2, MPI_DOUBLE, &column);
    MPI_Type_commit(&column);
#pragma omp parallel num_threads(2)
    for (int step = 0, own = omp_get_thread_num(); step < 10; step++) {
        MPI_Request request;
        MPI_Isend(out[own], 1, column, 1 - rank, own, MPI_COMM_WORLD, &request);
        MPI_Recv(in[own], 1, column, 1 - rank, own, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int done = 0; !done;)
            MPI_Test(&request, &done, MPI_STATUS_IGNORE);
        out[own][0] = in[own][0] + 1;
    }
#pragma omp parallel num_threads(2)
    {
#pragma omp master
        MPI_Bcast(in[0], 1, column, 0, MPI_COMM_WORLD); /* receive */
        FIX(_Pragma("omp barrier"))
        out[omp_get_thread_num()][0] = in[0][1] + in[0][2]; /* use */
    }
    MPI_Type_free(&column);
    MPI_Finalize();
}
