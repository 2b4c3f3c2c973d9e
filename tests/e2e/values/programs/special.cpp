// An accessor with an explicit specialisation, one that has to be called, and maps with arrays or an own
// order.
#include <mpi.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <vector>

template <int Kind>
struct Signs {
    std::array<int, 2> cells{3, 4};
    int operator[](int i) const { return cells[i]; }
};

template <>
int Signs<2>::operator[](int i) const {
    return -cells[i];
}

struct Powers {
    int operator()(int n) const {
        int power = 1;
        for (int i = 0; i < n; ++i) {
            power *= 2;
        }
        return power;
    }
};

struct BySize {
    bool operator()(int one, int other) const { return std::abs(one) < std::abs(other); }
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    static Signs<1> plain;
    static Signs<2> special;
    static Powers powers;
    std::map<int, int, BySize> sizes{{-2, 7}};
    std::map<int, std::vector<double>> lists{{2, {5, 6}}};
    MPI_Barrier(MPI_COMM_SELF); // LOOK
    MPI_Barrier(MPI_COMM_SELF); // STOP
    std::printf("%d %d %d %d %g\n", plain[argc], special[argc], powers(argc + 2), sizes[-2],
                lists[2][0] + lists[2][1]);
    return MPI_Finalize();
}
