/* An index lies beyond the size of a vector, but within its capacity. */
#include <mpi.h>
#include <vector>
std::vector<std::vector<double>> rows;
std::vector<int> global_of;
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int k = 0; k < 5000; k++) {
        global_of.push_back(k + 3);
        rows.emplace_back(4);
    }
    for (int k = 0; k < 5000; k++) {
        int cell = global_of[k];
        rows[cell][1] = 1.5; // BUG: rows[k]
    }
    MPI_Finalize();
}
