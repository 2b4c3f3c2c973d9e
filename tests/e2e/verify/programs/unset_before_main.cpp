// A static constructor copies unset bytes of the stack to the heap, as that of a global std::regex does.
#include <cstdio>
#include <mpi.h>
#include <vector>

struct Node {
    long kind;
    long spare[250]; // never set, and never read
};

static void format() {
    char text[32];
    std::snprintf(text, sizeof text, "%g", 1.5); // leaves libc's stack guard on the dead stack
}

static std::vector<Node> build() {
    Node node;
    node.kind = 1;
    return std::vector<Node>(1, node);
}

std::vector<Node> table = (format(), build()); // NOLINT(bugprone-throwing-static-initialization)

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return table[0].kind != 1;
}
