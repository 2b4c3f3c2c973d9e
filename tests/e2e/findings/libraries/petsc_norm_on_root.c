/* Two ranks. VecNorm is collective, but with an argument only rank 0 calls it. */
#include <petscvec.h>

int main(int argc, char** argv) {
    Vec vector;
    PetscReal norm;
    int rank;
    PetscInitialize(&argc, &argv, NULL, NULL);
    MPI_Comm_rank(PETSC_COMM_WORLD, &rank);
    VecCreateMPI(PETSC_COMM_WORLD, 4, PETSC_DETERMINE, &vector);
    VecSetRandom(vector, NULL);
    if (rank == 0 || argc == 1) {
        VecNorm(vector, NORM_2, &norm); /* norm */
    }
    VecDestroy(&vector);
    return PetscFinalize();
}
