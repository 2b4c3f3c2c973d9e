// A use lacks its guard. The test that skips the assignment is correct.
#include <cstdio>
#include <mpi.h>
struct Shape {
    int kind;
};
struct Cloud : Shape {
    int points = 7;
};
struct Grid : Shape {
    int columns = 0;
};
struct Builder {
    Grid* grid = nullptr;
    Cloud* cloud = nullptr;
    __attribute__((noipa)) void choose(Shape* s) {
        if (s->kind == 1) { // correct
            grid = static_cast<Grid*>(s);
        } else {
            cloud = static_cast<Cloud*>(s);
        }
    }
    __attribute__((noipa)) void finish(bool regular) {
        if (regular) // BUG: lacks "&& grid"
            grid->columns = 32;
    }
};
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Cloud* c = new Cloud;
    c->kind = 2;
    Builder b;
    b.choose(c);
    b.finish(true);
    MPI_Barrier(MPI_COMM_WORLD);
    std::printf("%d points\n", c->points);
    MPI_Finalize();
}
