// Inlined accessors, assignment operators and library calls, beside inlined functions that do real work.
#include <algorithm>
#include <cassert>
#include <cstdio>
#include <mpi.h>
#include <vector>

#define NOINLINE __attribute__((noinline, noclone))
#define SHIFTED(i) ((i) + 1)

struct Pair {
    double a, b;
    Pair& operator=(const Pair& other) {
        a = other.a; /* COPY */
        b = other.b;
        return *this;
    }
    double x() const { return a; }
    int whole() const { return b; }
};

namespace mesh {

enum { kGhosts = 1 };

template <typename T, int Columns>
class Matrix {
  public:
    explicit Matrix(long rows) : m_rows(rows), m_data(new T[rows * Columns]()) {}
    T& operator()(int i, int j) {
        assert(j < Columns);
        return m_data[(i + kGhosts) * Columns + j];
    }
    T operator()(int i, int j) const { return m_data[(i + kGhosts) * Columns + j]; }
    T& operator()(int i) { return this->m_data[i]; }
    T* operator[](std::size_t row) { return m_data + row * Columns; }
    long size() const;

  private:
    long m_rows;
    T* m_data;
};

template <typename T, int Columns>
inline long Matrix<T, Columns>::size() const {
    return m_rows * Columns;
}

} // namespace mesh

struct Fields {
    std::vector<double> m_e;
    int count = 0;
    double& e(int i) { return m_e[i]; }
    double& last() { return e(count - 1); }
    void setE(int i, double value) { m_e[i] = value; }
    double next(int i) { return m_e[SHIFTED(i)]; }
    double taken() { return m_e[count--]; }
    int stored() const { return count; }
};

struct Domain : Fields {
    Pair centre{1.5, 2.75};
};

struct Shadowing : Fields {
    int count = 77;
};

double cells[1] = {2};
Pair* forced;

static inline int flat(int i, int j) {
    return 4 * i + j;
}

static inline Pair scaled(double s, const Pair& p) {
    return {s * p.a, s * p.b};
}

static inline void relax(double* cell, double weight) {
    *cell = *cell * weight + 1; /* RELAX */
}

NOINLINE void forces(int n, double floor, const double* speed, const Pair* normal, Pair* force) {
    for (int i = 0; i < n; i++) {
        double stiff = speed[i] * speed[i] + floor;
        force[i] = scaled(stiff, normal[i]); /* FORCE */
    }
}

NOINLINE void energies(Domain& domain, const std::vector<double>& work, mesh::Matrix<double, 4>& u) {
#ifdef _OPENMP
#pragma omp parallel for
#endif
    for (int i = 0; i < domain.count; i++) {
        domain.e(i) = 2 * work[i];    /* ENERGY */
        u(i, 2) = domain.e(i) + u(i); /* MATRIX */
    }
}

NOINLINE void walk(Domain& domain, std::vector<double>& work, double* cells) {
    const auto descending = [](double a, double b) {
        return a > b; /* COMPARE */
    };
    MPI_Barrier(MPI_COMM_SELF);                      /* WALK */
    domain.setE(0, work[1] * 3);                     /* SET */
    MPI_Barrier(MPI_COMM_SELF);                      /* SECOND */
    work.push_back(domain.last());                   /* PUSH */
    MPI_Barrier(MPI_COMM_SELF);                      /* THIRD */
    std::sort(work.begin(), work.end(), descending); /* SORT */
    MPI_Barrier(MPI_COMM_SELF);                      /* FOURTH */
    relax(cells, work[0]);                           /* CALL */
    MPI_Barrier(MPI_COMM_SELF);                      /* FIFTH */
}

NOINLINE double look(Domain& domain, mesh::Matrix<double, 4>& u, Shadowing* other,
                     std::vector<double>& work) {
    MPI_Barrier(MPI_COMM_SELF); /* LOOK */
    const double sum =
        domain.centre.x() + domain.centre.whole() + u.size() + u[1][flat(0, 2)] + domain.next(0);
    return sum + other->stored() + work.size() + (domain.count > 100 ? domain.taken() : 0);
}

NOINLINE double crash(Domain* domain, int i) {
    return domain->e(i) + 1; /* CRASH */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int one = 0;
    MPI_Comm_size(MPI_COMM_SELF, &one);
    const int n = 4 * one;
    std::vector<double> speed(n, 3.0), work{5, 6, 7, 8};
    std::vector<Pair> normal(n, Pair{0.5, 0.25}), force(n);
    mesh::Matrix<double, 4> u(n + 2);
    Domain domain;
    Shadowing other;
    domain.m_e.resize(domain.count = n);
    forces(n, 0.5 * one, speed.data(), normal.data(), forced = force.data());
    energies(domain, work, u);
    walk(domain, work, cells);
    MPI_Bcast(force.data(), 2 * n, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    std::printf("%g %g\n", look(domain, u, &other, work), force[0].a);
    if (argc > 1) {
        std::printf("%g\n", crash(nullptr, n));
    }
    MPI_Finalize();
}
