// Vector loads also cover elements that only other threads write. With an argument, the sweep has a real race.
#include <mpi.h>
enum { kSize = 64 };
int n = kSize;
double u[kSize][kSize];
struct { float x, y, z, potential; } atoms[kSize];
int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int colour = 0; colour < 2; ++colour) { // red-black Gauss-Seidel
#pragma omp parallel for
        for (int i = 1; i < n - 1; ++i)
            for (int j = 1 + (argc > 1 ? colour : i + colour) % 2; j < n - 1; j += 2)
                u[i][j] = 0.25 * (u[i - 1][j] + u[i + 1][j] + u[i][j - 1] + u[i][j + 1]);
    }
#pragma omp parallel for
    for (int i = 0; i < n; ++i) {
        float sum = 0;
        for (int j = 0; j < n; ++j) {
            float x = atoms[j].x - atoms[i].x, y = atoms[j].y - atoms[i].y, z = atoms[j].z - atoms[i].z;
            sum += 1 / (x * x + y * y + z * z + 1);
        }
        atoms[i].potential = sum;
    }
    return MPI_Finalize();
}
