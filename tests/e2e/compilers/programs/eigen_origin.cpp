// The statement is a deep nest of inlined templates.
#define OMPI_SKIP_MPICXX
#include <eigen3/Eigen/Core>
#include <mpi.h>
double a[103], b[103], c[103], out[103];
__attribute__((noinline)) void combine(int n) {
    using View = Eigen::Map<Eigen::ArrayXd>;
    View(out, n) = View(a, n) * View(b, n) - View(c, n); // COMBINE
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 103; i++)
        a[i] = 100 + i, b[i] = 300 + i, c[i] = 500 + i;
    combine(102 + argc);
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
