// The ring of shift.c, in a class with vectors.
#include <mpi.h>

#include <vector>

namespace {

struct Ring {
    static constexpr int n = 32;
    std::vector<float> u = std::vector<float>(n + 2, 1);
    int rank = 0;

    void run() {
        u[1] += rank == 0 ? 0.25F : 0;
        for (int step = 1; step <= 40; ++step) {
            MPI_Sendrecv(&u[n], 1, MPI_FLOAT, 1 - rank, 0, u.data(), 1, MPI_FLOAT, 1 - rank, 0,
                         MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            for (int i = n; i >= 1; --i) {
                u[i] = u[i - 1];
            }
            if (rank == 1 && step == 23) {
                u[20] += 0.5F; // BUG
            }
        }
        MPI_Barrier(MPI_COMM_WORLD); // LAST
    }
};

} // namespace

int main(int argc, char** argv) {
    Ring ring;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &ring.rank);
    ring.run();
    return MPI_Finalize();
}
