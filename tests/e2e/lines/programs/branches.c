/* Branches that the line table and the flow graph hide. */
#include <mpi.h>
double density[1001], dt = 1;
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
#pragma omp parallel for num_threads(3)
    for (int i = 0; i < 1000; i++) {
        density[i] += 1;
        if (density[i] < 0.5) { /* TEST */
            density[i] = 0.5; /* CLIP */
        }
    }
    for (int kind = 1; kind <= 5; kind++) {
        if (dt < 0) dt = 0; /* ONE_LINE */
        switch (kind) { /* SWITCH */
        case 0: dt += 1; break;
        case 1: dt += 2; break;
        case 2: dt += 3; break; /* CASE */
        case 3: dt += 4; break;
        case 4: dt += 5; break;
        case 6: dt += 6; break;
        default: dt += 7; /* DEFAULT */
        }
    }
    MPI_Finalize();
}
