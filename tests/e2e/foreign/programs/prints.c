/* A correct OpenMP program that prints. MPICH's MPI_Init turns the buffer of stdout off. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char **argv) {
    int squares[4];
    MPI_Init(&argc, &argv);
#pragma omp parallel for num_threads(4)
    for (int i = 0; i < 4; i++) squares[i] = i * i;
    printf("%d\n", squares[3]);
    MPI_Finalize();
}
