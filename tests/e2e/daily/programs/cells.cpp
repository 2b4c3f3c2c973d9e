#include <mpi.h>
template <typename T>
struct Cells {
    T data[4] = {};
    T& operator()(int i) { return data[i]; }
};
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Cells<float> heat;
    Cells<int> hits;
    for (int i = 1; i < 4; i++) {
        heat(i) = heat(i - 1) + 0.5F;
        hits(0) += i;
    }
    MPI_Finalize();
}
