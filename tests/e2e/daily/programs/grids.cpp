// In each grid, the cell (i, j) holds 10 * i + j.
#define OMPI_SKIP_MPICXX
#include <mpi.h>
#include <vector>

template <typename T>
struct Rows {
    int width = 4;
    std::vector<T> cells = std::vector<T>(12);
    T& operator()(int i, int j) { return cells[i * width + j]; }
};

struct ColumnsFromOne {
    std::vector<int> other{1, 2};
    std::vector<int> cells = std::vector<int>(12);
    int& operator()(int i, int j) { return cells[(j - 1) * 3 + i - 1]; }
};

struct Triangle {
    std::vector<int> cells = std::vector<int>(10);
    int& operator()(int i, int j) { return cells[i * (i + 1) / 2 + j]; }
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Rows<double> rows;
    ColumnsFromOne columns;
    Triangle triangle;
    for (int i = 0; i < 3; ++i) {
        for (int j = 0; j < 4; ++j) {
            rows(i, j) = 10 * i + j;
            columns(i + 1, j + 1) = 10 * (i + 1) + j + 1;
        }
        triangle(i, 0) = 10 * i;
    }
    MPI_Finalize();
}
