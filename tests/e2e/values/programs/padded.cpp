// Matrix classes whose memory is, or is not, larger than their elements.
#include "probe.h"

#include <array>
#include <vector>

constexpr double kPadding = -100;

struct Dense {
    int rows;
    int columns;
    std::vector<double> cells = std::vector<double>(std::size_t(rows) * columns);
    double& operator()(int i, int j) { return cells[i * columns + j]; }
};

struct Padded {
    int rows;
    int columns;
    int width;
    std::vector<double> cells = std::vector<double>(std::size_t(rows) * width, kPadding);
    double& operator()(int i, int j) { return cells[i * width + j]; }
};

struct Lapack {
    int n;
    int ld;
    std::vector<double> cells = std::vector<double>(std::size_t(n) * ld, kPadding);
    double& operator()(int i, int j) { return cells[j * ld + i]; }
};

struct Rounded {
    int rows = 2;
    int columns = 3;
    std::vector<double> cells = std::vector<double>(8, kPadding);
    double& operator()(int i, int j) { return cells[i * ((columns + 3) / 4 * 4) + j]; }
};

struct Ghosts {
    int nx = 2;
    int ny = 3;
    std::vector<double> cells = std::vector<double>(20, kPadding);
    double& operator()(int i, int j) { return cells[(i + 1) * (ny + 2) + j + 1]; }
};

struct Shaped {
    std::array<int, 2> shape{2, 3};
    int strides[2] = {3, 1};
    std::vector<double> cells = std::vector<double>(6);
    double& operator()(int i, int j) { return cells[i * strides[0] + j * strides[1]]; }
};

struct Counts {
    int columns = 3;
    std::vector<int> cells = std::vector<int>(6);
    int& operator()(int i, int j) { return cells[i * columns + j]; }
};

template <int Rows, int Columns, int Width>
struct Tile {
    double cells[Rows * Width] = {};
    double& operator()(int i, int j) { return cells[i * Width + j]; }
};

template <int Rows, int Columns>
struct Fixed {
    double cells[Rows][Columns] = {};
    double& operator()(int i, int j) { return cells[i][j]; }
};

struct Pointer {
    int rows = 2;
    int columns = 3;
    double* cells = new double[6];
    double& operator()(int i, int j) const { return cells[i * columns + j]; }
};

struct PaddedPointer {
    int rows = 9;
    int columns = 3;
    int width = 4;
    double* cells = new double[36]();
    double& operator()(int i, int j) const { return cells[i * width + j]; }
};

struct All {
    Dense dense{2, 3};
    Dense square{3, 3};
    Shaped shaped;
    Counts counts;
    Fixed<3, 4> fixed;
    Lapack leading{3, 3};
    Pointer pointer;
    Padded padded{2, 3, 4};
    Padded equal{3, 3, 4};
    Lapack lapack{3, 4};
    Rounded rounded;
    Ghosts ghosts;
    Tile<5, 3, 4> tiled;
    PaddedPointer behind;
};

/// Fills the elements with 1, 2, 3 and so on, and returns their sum.
template <class Matrix>
int fill(Matrix& matrix, int rows, int columns) {
    int sum = 0;
    for (int k = 0; k < rows * columns; ++k) {
        matrix(k / columns, k % columns) = k + 1;
        sum += k + 1;
    }
    return sum;
}

[[gnu::noinline]] void look(All& all) {
    KEEP(all);
    MPI_Barrier(MPI_COMM_SELF); // LOOK
    MPI_Barrier(MPI_COMM_SELF); // STOP
    KEEP(all);
}

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): the vectors are small
    MPI_Init(&argc, &argv);
    static All all;
    std::printf("dense %d\nsquare %d\n", fill(all.dense, 2, 3), fill(all.square, 3, 3));
    std::printf("shaped %d\ncounts %d\n", fill(all.shaped, 2, 3), fill(all.counts, 2, 3));
    std::printf("fixed %d\nleading %d\n", fill(all.fixed, 3, 4), fill(all.leading, 3, 3));
    std::printf("padded[0:2][0:3] %d\nghosts[0:2][0:3] %d\n", fill(all.padded, 2, 3), fill(all.ghosts, 2, 3));
    std::printf("pointer[1][:] %d\n", fill(all.pointer, 2, 3) - (1 + 2 + 3));
    fill(all.equal, 3, 3);
    fill(all.lapack, 3, 3);
    fill(all.rounded, 2, 3);
    fill(all.tiled, 5, 3);
    fill(all.behind, 9, 3);
    look(all);
    return MPI_Finalize();
}
