/* On 2 ranks. Each has four columns of a grid, so PETSc packs and unpacks the ghost cells. */
#include <petscdmda.h>

int main(int argc, char **argv) {
    DM grid;
    Vec global, local;
    PetscScalar **owned, **ghosted;
    PetscInt first, columns;
    PetscCall(PetscInitialize(&argc, &argv, NULL, NULL));
    PetscCall(DMDACreate2d(PETSC_COMM_WORLD, DM_BOUNDARY_NONE, DM_BOUNDARY_NONE, DMDA_STENCIL_STAR, 8, 200, 2, 1, 1, 1,
                           NULL, NULL, &grid));
    PetscCall(DMSetUp(grid));
    PetscCall(DMCreateGlobalVector(grid, &global));
    PetscCall(DMCreateLocalVector(grid, &local));
    PetscCall(DMDAGetCorners(grid, &first, NULL, NULL, &columns, NULL, NULL));
    PetscCall(DMDAVecGetArray(grid, global, &owned));
    for (int row = 0; row < 200; ++row) {
        for (int column = first; column < first + columns; ++column) {
            owned[row][column] = 100 * row + column; /* FILL */
        }
    }
    PetscCall(DMDAVecRestoreArray(grid, global, &owned));
    PetscCall(DMGlobalToLocal(grid, global, INSERT_VALUES, local));
    PetscCall(DMDAVecGetArray(grid, local, &ghosted));
    PetscCall(DMDAVecRestoreArray(grid, local, &ghosted)); /* LAST */
    PetscCall(VecDestroy(&global));
    PetscCall(VecDestroy(&local));
    PetscCall(DMDestroy(&grid));
    return PetscFinalize();
}
