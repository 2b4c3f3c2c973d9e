#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct cell {
    int number;
};

int twice(int k) {
    return 2 * k;
}

unsigned pause_for(unsigned seconds) {
    return sleep(seconds);
}

int main(int argc, char** argv) {
    struct cell total = {0};
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 4; ++step) {
        total.number += twice(step); /* STEP */
    }
    printf("total %d, preloaded %s\n", total.number, getenv("LD_PRELOAD"));
    return MPI_Finalize();
}
