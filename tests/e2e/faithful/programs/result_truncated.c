/* 2 ranks. Steps: stopline record (result.dat has 10 lines); open; point 0 call 3 after; stopline past; go;
   quit. Right: the finished result.dat is kept. */
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    FILE* f = rank == 0 ? fopen("result.dat", "w") : NULL;
    for (int i = 0; i < 10; i++) {
        MPI_Barrier(MPI_COMM_WORLD);
        if (f)
            fprintf(f, "%d\n", i);
    }
    if (f)
        fclose(f);
    MPI_Finalize();
}
