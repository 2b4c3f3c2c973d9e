/* It sets the rounding mode long before its last image. fegetround and long double use the x87 unit. */
#include <fenv.h>
#include <math.h>
#include <mpi.h>

volatile long double quarter = 0.25L;
int is_upward;
long rounded;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    fesetround(FE_UPWARD);
    for (int step = 0; step < 200; ++step) {
        for (volatile int i = 0; i < 20000000; ++i) {
        }
        MPI_Barrier(MPI_COMM_WORLD);
        is_upward = fegetround() == FE_UPWARD;
        rounded = lrintl(quarter);
    }
    return MPI_Abort(MPI_COMM_WORLD, 3);
}
