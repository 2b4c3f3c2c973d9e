/* A callee counts the steps in a structure. Only each fourth step has an MPI call, and `frames` counts from 100. */
#include <mpi.h>
#include <stdio.h>

struct State {
    int cells;
    int cycle;
    double time;
};
int frames = 99, touched;

__attribute__((noipa)) void advance(struct State *state) {
    state->cycle++;
    state->time += 0.5;
    frames++;
    touched = state->cycle; /* TOUCH */
    if (state->cycle % 4 == 0)
        MPI_Barrier(MPI_COMM_WORLD);
}

int main(int argc, char **argv) {
    struct State state = {8, 40, 0};
    MPI_Init(&argc, &argv);
    while (state.time < 8) { /* LOOP */
        advance(&state);
        printf("cycle %d\n", state.cycle);
        fflush(stdout);
    }
    touched = -1; /* AFTER */
    return MPI_Finalize();
}
