/* 2 ranks, Open MPI. Steps: break wtime_backwards.c:14; run; wait; rollback; delete all; continue; wait
   exited; output. Right: elapsed >= 0.2. Seen: about -1, as MPI_Wtime starts at 0 again behind the end of the
   recording. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Wtime();
    sleep(1);
    double begin = MPI_Wtime();
    usleep(200000);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD);
    double end = MPI_Wtime();
    printf("begin %f end %f elapsed %f\n", begin, end, end - begin);
    MPI_Finalize();
}
