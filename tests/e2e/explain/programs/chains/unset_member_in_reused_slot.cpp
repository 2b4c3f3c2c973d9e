// At -O2, `bond` gets the stack slot of a temporary.
#include <cstdio>
#include <mpi.h>
#include <vector>
struct Bond {
    long to;
    double length;
};
struct Range {
    double low, high;
};
std::vector<Bond> bonds;
__attribute__((noipa)) void report(const Range& r) {
    std::printf("range %g %g\n", r.low, r.high);
}
__attribute__((noipa)) void keep(const Bond& b) {
    bonds.push_back(b);
}
__attribute__((noipa)) void connect(int n) {
    report(Range{-1.0 * n, 0.0});
    for (int i = 0; i < n; i++) {
        Bond bond;
        bond.to = i; // the bug: length is not set
        keep(bond);
    }
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    connect(1);
    std::printf("stiffness = %g\n", 1 / bonds[0].length);
    MPI_Finalize();
}
