/* Uses memory in ways that look wrong and are not. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct Particle {
    char kind; /* followed by padding */
    double mass;
};

void* volatile kept;

int main(int argc, char** argv) {
    int provided;
    int rank;
    int count = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int number; rank == 0 && scanf("%d", &number) == 1;) {
        count += number;
    }
    MPI_Bcast(&count, 1, MPI_INT, 0, MPI_COMM_WORLD);

    /* Padding and an unused half travel in a message, and are copied. */
    struct Particle* mine = malloc(2 * count * sizeof *mine);
    struct Particle* theirs = malloc(2 * count * sizeof *theirs);
    struct Particle* copies = malloc(2 * count * sizeof *copies);
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < count; ++i) {
        mine[i].kind = 'p';
        mine[i].mass = i;
    }
    for (int i = 0; i < 2 * count; ++i) {
        copies[i] = mine[i];
    }
    const int bytes = 2 * count * (int)sizeof *mine;
    MPI_Sendrecv(copies, bytes, MPI_BYTE, 1 - rank, 0, theirs, bytes, MPI_BYTE, 1 - rank, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    double mass = 0;
    for (int i = 0; i < count; ++i) {
        mass += theirs[i].mass;
    }

    /* libc reads strings in whole vectors. */
    size_t letters = 0;
    for (int length = 1; length < 70; ++length) {
        char* text = malloc(length + 1);
        memset(text, 'a', length);
        text[length] = 0;
        kept = text;
        letters += strlen(kept) + (strchr(kept, 'b') != NULL) + (strcmp(kept, "aaa") == 0);
        free(text);
    }

    /* A short history grows, a large block comes and goes, and all of these remain at the exit. */
    double* history = NULL;
    kept = malloc(4 << 20);
    for (int step = 0; step < 100; ++step) {
        history = realloc(history, (step + 1) * sizeof *history);
        char* work = kept = malloc(1 << 16);
        MPI_Allreduce(&mass, &history[step], 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        free(work);
    }
    if (rank == 0) {
        printf("mass %g letters %zu\n", history[99], letters);
    }
    MPI_Finalize();
}
