// Statements whose operands their source text does not reveal. It is built with and without optimisation.
#include <algorithm>
#include <cmath>
#include <mpi.h>
#include <vector>

#define INDEX(i, j) ((i)*2 + (j))
#define APART __attribute__((noipa))

struct Field {
    std::vector<double> cells = {1, 2, NAN, 4};
    int calls = 0;
    APART double& at(int i) {
        ++calls;
        return cells[i];
    }
    APART double& operator()(int i) { return at(i); }
};

struct Atoms {
    int count;
    double (*force)[3];
};

struct State {
    Atoms* atoms;
    double** rows;
};

constexpr int kCount = 1000;
double table[5] = {10, 20, 30, 40, 50};
double advanced[4], walked[4], accessed[4], expanded[4];
double returned, raised, larger, nested, finiteSum, badSum, branchedSum, smallest, timed, overSteps, infinite;
double limits[2] = {INFINITY, -INFINITY};
float scaled[kCount];
// NOLINTNEXTLINE(bugprone-throwing-static-initialization): the tests name these from every frame
std::vector<double> terms(kCount, 1.0), spoilt(kCount, 1.0), stencil(kCount);

APART double half(int k) {
    double t = 0.5 * k;
    return t;
}

APART void read(Field& field, int count) {
    int next = 0;
    const double* p = table;
    for (int i = 0; i < count; i++) {
        advanced[i] = table[next++];
        walked[i] = *p++;
        accessed[i] = field.at(i) + 1;
        expanded[i] = table[INDEX(0, i)];
    }
}

APART void combine(const State* state, int count) {
    for (int k = 0; k < count; k++) {
        returned = half(k);
    }
    raised = std::pow(table[0], table[1] / 10) + std::log(table[2] / 30);
    larger = std::max(table[3], table[4]);
    nested = state->atoms->force[1][2] * state->rows[1][0];
    infinite = 1 / limits[0] + limits[1];
    timed = MPI_Wtime() * table[0];
}

APART void sweep(const double* __restrict in, double* __restrict out, float* __restrict narrow,
                 const double* factor) {
    const double weight = *factor;
    for (int i = 1; i < kCount - 1; i++) {
        out[i] = weight * (in[i - 1] - in[i + 1]);
        narrow[i] = float(in[i]);
    }
}

APART void add(const std::vector<double>& values, double& result) {
    double sum = 0;
    for (std::size_t i = 0; i < values.size(); i++) {
        sum += values[i];
    }
    result = sum;
}

APART void addInBranches(const std::vector<double>& values, const double* half) {
    double sum = 0;
    for (std::size_t i = 0; i < values.size(); i++) {
        if (i / 10 % 2 == 0) {
            sum += values[i];
        } else {
            sum -= *half * values[i] / 64;
        }
    }
    branchedSum = sum;
}

static inline double squared(double value) {
    const double square = value * value;
    smallest = square + table[0]; /* INLINED */
    return square;
}

APART void minimum(const std::vector<double>& values) {
    table[4] = squared(half(2)) * 50; /* INLINER */
    double least = 1e9;
    for (const double value : values) {
        least = least < value ? least : value;
    }
    smallest = least;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Field field;
    double forces[2][3] = {{1, 2, 3}, {4, 5, 6}};
    Atoms atoms{2, forces};
    double* rows[2] = {new double[2]{7, 8}, new double[2]{9, 10}};
    const State state{&atoms, rows};
    terms[100] = 500;
    terms[501] = -70;
    spoilt[600] = NAN;
    read(field, 4);
    combine(&state, 3);
    sweep(terms.data(), stencil.data(), scaled, &table[1]);
    add(terms, finiteSum);
    add(spoilt, badSum);
    addInBranches(terms, table);
    minimum(terms);
    for (int step = 590; step < 700; step++) {
        overSteps += spoilt[step];
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    return MPI_Finalize() + int(field(0) < 0);
}
