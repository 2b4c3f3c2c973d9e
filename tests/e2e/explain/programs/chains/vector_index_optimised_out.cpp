// At -O2, `row` is lost after its last use. It is assigned twice, so its last value need not be current.
#include <cstdio>
#include <mpi.h>
#include <vector>
std::vector<std::vector<double>> table(4, std::vector<double>(3, 2.5)); // NOLINT(*-static-initialization)
__attribute__((noipa)) unsigned pick() {
    return 2;
}
__attribute__((noipa)) void use(double) {}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    unsigned row = 0;
    row = pick();
    use(table[row][1]);
    std::puts("done");
    MPI_Finalize();
}
