#include <array>
#include <map>
#include <mpi.h>
#include <string>
#include <vector>

struct Point {
    int x = 1;
    int y = 2;
};

struct World {
    std::array<int, 2> shape{3, 4};
    std::vector<double> cells = std::vector<double>(12, 7);
    std::map<int, std::string> names{{1, "one"}};
    Point corner;
    std::vector<std::vector<int>> rows{{5}, {}};
} world; // NOLINT(bugprone-throwing-static-initialization)

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    return MPI_Finalize();
}
