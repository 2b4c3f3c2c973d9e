// Containers, references and members of `this`.
#include <array>
#include <mpi.h>
#include <vector>

namespace physics {
double gravity = 10;
}

struct Base {
    int steps = 0;
};

class Field : public Base {
  public:
    double at(int i) const { return m_values.at(std::size_t(i)); }

    __attribute__((noinline)) void advance(const std::array<int, 3>& shift) {
        m_values.push_back(physics::gravity * shift[1]);
        ++steps;
        MPI_Barrier(MPI_COMM_WORLD); /* ADVANCE */
        physics::gravity += at(0) / 100 + shift[0];
    }

  private:
    std::vector<double> m_values;
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Field field;
    for (int step = 0; step < 3; ++step) {
        field.advance({0, 10 + step, 0});
    }
    MPI_Finalize();
}
