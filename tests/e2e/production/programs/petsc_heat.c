/* Usage: petsc_heat STEPS. Implicit heat conduction on a ring. Its total heat must stay the same. */
#include <petscdmda.h>
#include <petscksp.h>

enum { CELLS = 400 };

static PetscErrorCode save(Vec heat) {
    PetscViewer viewer;
    MPI_Comm comm; /* PETSc attaches an inner communicator, and frees it in a callback */
    Vec other;
    PetscCall(PetscViewerBinaryOpen(PETSC_COMM_WORLD, "heat.bin", FILE_MODE_WRITE, &viewer));
    PetscCall(VecView(heat, viewer));
    PetscCall(PetscViewerDestroy(&viewer));
    PetscCallMPI(MPI_Comm_dup(PETSC_COMM_WORLD, &comm));
    PetscCall(VecCreate(comm, &other));
    PetscCall(PetscViewerBinaryOpen(comm, "heat.bin", FILE_MODE_READ, &viewer));
    PetscCall(VecLoad(other, viewer));
    PetscCall(PetscViewerDestroy(&viewer));
    PetscCall(VecDestroy(&other));
    PetscCallMPI(MPI_Comm_free(&comm));
    return 0;
}

int main(int argc, char **argv) {
    DM ring;
    Mat matrix;
    Vec heat;
    KSP solver;
    PetscInt first, count;
    PetscScalar total;
    PetscCall(PetscInitialize(&argc, &argv, NULL, NULL));
    PetscCall(DMDACreate1d(PETSC_COMM_WORLD, DM_BOUNDARY_PERIODIC, CELLS, 1, 1, NULL, &ring));
    PetscCall(DMSetUp(ring));
    PetscCall(DMCreateMatrix(ring, &matrix));
    PetscCall(DMCreateGlobalVector(ring, &heat));
    PetscCall(DMDAGetCorners(ring, &first, NULL, NULL, &count, NULL, NULL));
    for (PetscInt i = first; i < first + count; ++i) {
        const MatStencil cells[] = {{.i = i - 1}, {.i = i}, {.i = i + 1}};
        const PetscScalar weights[] = {-1, 3, -1};
        PetscCall(MatSetValuesStencil(matrix, 1, &cells[1], 3, cells, weights, INSERT_VALUES));
        PetscCall(VecSetValue(heat, i, i, INSERT_VALUES));
    }
    PetscCall(MatAssemblyBegin(matrix, MAT_FINAL_ASSEMBLY));
    PetscCall(MatAssemblyEnd(matrix, MAT_FINAL_ASSEMBLY));
    PetscCall(VecAssemblyBegin(heat));
    PetscCall(VecAssemblyEnd(heat));
    PetscCall(KSPCreate(PETSC_COMM_WORLD, &solver));
    PetscCall(KSPSetOperators(solver, matrix, matrix));
    PetscCall(KSPSetTolerances(solver, 1e-13, PETSC_DEFAULT, PETSC_DEFAULT, PETSC_DEFAULT));
    for (int step = 0; step < atoi(argv[1]); ++step) {
        PetscCall(KSPSolve(solver, heat, heat));
        if (step % 20 == 0) PetscCall(save(heat));
    }
    PetscCall(VecSum(heat, &total));
    PetscCall(PetscPrintf(PETSC_COMM_WORLD, "total heat %.2f\n", (double)total));
    PetscCall(KSPDestroy(&solver));
    PetscCall(VecDestroy(&heat));
    PetscCall(MatDestroy(&matrix));
    PetscCall(DMDestroy(&ring));
    return PetscFinalize();
}
