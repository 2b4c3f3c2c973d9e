/* 2 ranks; first: echo 100 > restart.dat. Steps: break restart_file.c:15 if step == 5; run; wait; print state
   (105); rollback; print state; delete all; continue; wait exited. Right: 104 after the rollback and 110 in
   the file at the end. With an argument the loop ends at state 110. */
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank, state = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    FILE* f = rank == 0 ? fopen("restart.dat", "r") : NULL;
    if (f && fscanf(f, "%d", &state) != 1)
        puts("restart.dat is empty");
    if (f)
        fclose(f);
    MPI_Bcast(&state, 1, MPI_INT, 0, MPI_COMM_WORLD);
    for (int step = 0; argc > 1 ? state < 110 : step < 10; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        state++;
        if (rank == 0) {
            f = fopen("restart.dat", "w");
            fprintf(f, "%d\n", state);
            fclose(f);
        }
    }
    if (rank == 0)
        printf("final %d\n", state);
    MPI_Finalize();
}
