// A ring of masses and springs. Each frame takes more substeps than the one before.
#include <cstdio>
#include <mpi.h>
#include <vector>

class Ring {
  public:
    Ring(int rank, int size) : m_left((rank + size - 1) % size), m_right((rank + 1) % size) {
        m_x[3] = 1 + rank;
    }

    void advance(double dt) {
        shift(kMasses, 0, m_right, m_left);
        shift(1, kMasses + 1, m_left, m_right);
        for (int i = 1; i <= kMasses; ++i) {
            const double force = m_x[i - 1] - 2 * m_x[i] + m_x[i + 1];
            m_v[i] += dt * force;
        }
        for (int i = 1; i <= kMasses; ++i) {
            m_x[i] += dt * m_v[i];
        }
    }

    [[nodiscard]] double energy() const {
        double sum = 0;
        for (const double v : m_v) {
            sum += v * v / 2;
        }
        MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        return sum;
    }

  private:
    static constexpr int kMasses = 8;

    void shift(int from, int to, int receiver, int sender) {
        MPI_Sendrecv(&m_x[from], 1, MPI_DOUBLE, receiver, 0, &m_x[to], 1, MPI_DOUBLE, sender, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }

    int m_left;
    int m_right;
    std::vector<double> m_x = std::vector<double>(kMasses + 2);
    std::vector<double> m_v = std::vector<double>(kMasses + 2);
};

int main(int argc, char** argv) {
    int rank = 0;
    int size = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    Ring ring(rank, size);
    for (int frame = 1; frame <= 7; ++frame) {
        for (int substep = 0; substep < 4 + frame; ++substep) {
            ring.advance(0.1);
        }
        const double energy = ring.energy();
        if (rank == 0) {
            std::printf("frame %d: energy %g\n", frame, energy);
        }
    }
    MPI_Finalize();
}
