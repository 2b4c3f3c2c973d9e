// A kernel with accessors, merged branches, structures, a vector loop and a sum.
#include <array>
#include <cmath>
#include <mpi.h>

class Domain {
  public:
    double& x(int i) { return m_x[i]; }
    double& p(int i) { return m_p[i]; }
    double& q(int i) { return m_q[i]; }

  private:
    std::array<double, 4> m_x{1.1, 3.4, 5.7, 8};
    std::array<double, 4> m_p{};
    std::array<double, 4> m_q{};
};

struct Particle {
    double x = 1;
    double y = 2;
    int cell = 0;
};

template <int Power>
__attribute__((noinline)) double advance(Domain& domain, Particle* particles, double* heat, int n,
                                         double dt) {
    for (int i = 0; i < n; ++i) {
        const double half = domain.x(i) * 0.5 + dt;
        const double speed = std::sqrt(half * heat[i]);
        domain.p(i) = speed * half + Power;
        if (domain.p(i) > 4.0) {
            domain.q(i) = speed - 0.125;
        } else {
            domain.q(i) = half * 3.0;
        }
        double weight = speed > 2.0 ? speed * 1.5 : half - 7.0;
        weight = weight * weight + dt;
        particles[i].x += half * dt;
        particles[i].y += speed * dt + weight;
        particles[i].cell = int(weight) % 5 + i;
    }
    for (int i = 0; i < n; ++i) {
        heat[i] = heat[i] * 0.25 + dt;
    }
    double sum = 0;
    for (int i = 0; i < n; ++i) {
        const double term = heat[i] * domain.q(i);
        sum += term;
    }
    return sum;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Domain domain;
    std::array<Particle, 4> particles;
    std::array<double, 4> heat{0.7, 1.7, 2.7, 3.7};
    const double sum = advance<2>(domain, particles.data(), heat.data(), 3 + argc, 0.01 * argc);
    MPI_Finalize();
    return sum > 0 ? 0 : 1;
}
