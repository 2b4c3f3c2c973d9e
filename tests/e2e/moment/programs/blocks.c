/* A call changes a variable that is no argument, and two blocks have a variable of the same name. */
#include <mpi.h>

static int level;

static void doubleLevel(void) {
    level *= 2;
}

int main(int argc, char** argv) {
    int part = 1;
    MPI_Init(&argc, &argv);
    level = 3;
    if (argc > 0) {
        int part = 5;
        level = part;
    }
    doubleLevel();
    MPI_Finalize();
    return level - 10 * part;
}
