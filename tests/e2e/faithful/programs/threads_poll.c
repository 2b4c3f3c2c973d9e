/* 2 ranks, -fopenmp. Steps: stopline record; stopline info; open, `events 0`. Two threads take turns in MPI,
   each polls its own requests, and all complete. Right: no unmatched message, no open request, every call
   ends as what it began. */
#include <mpi.h>
#include <omp.h>
#include <unistd.h>
int main(int argc, char** argv) {
    int rank, given;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_SERIALIZED, &given);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
#pragma omp parallel num_threads(2)
    for (int i = 0; i < 200; i++) {
        int tag = omp_get_thread_num(), in[120], out[120] = {0}, got = 0, sent = 0, which;
        MPI_Request r, s;
#pragma omp critical
        {
            MPI_Irecv(in, 120, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &r);
            MPI_Isend(out, 120, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, &s);
        }
        while (!got) {
#pragma omp critical
            MPI_Testsome(1, &r, &got, &which, MPI_STATUSES_IGNORE);
            usleep(10);
        }
        while (!sent) {
#pragma omp critical
            MPI_Test(&s, &sent, MPI_STATUS_IGNORE);
        }
    }
    MPI_Finalize();
}
