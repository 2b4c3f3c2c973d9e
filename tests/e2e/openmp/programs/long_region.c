/* One parallel region spans all steps. Its tasks begin in each kind of call, and `history` tells their threads. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

enum { STEPS = 40, FULL_QUEUE = 300 };
unsigned long history[STEPS];
int owner[700], busy;

static void note(int item) {
    usleep(200);
    const int me = omp_get_thread_num(); /* ASK */
    owner[item] = me + 1;                /* STORE */
}

static void await(int wanted) {
    for (int seen = -1; seen != wanted; usleep(100)) {
#pragma omp critical
        seen = busy;
    }
}

/* Both workers are busy, so the first thread gets these tasks. */
static void run_own_tasks(int step) {
#pragma omp task
    note(200 + step);
#pragma omp taskwait
#pragma omp task if (0)
    note(300 + step);
#pragma omp taskloop num_tasks(1)
    for (int i = step; i <= step; ++i) {
        note(400 + i);
    }
    for (int i = 0; i < FULL_QUEUE && step == 5; ++i) {
#pragma omp task
        omp_get_wtime();
    }
#pragma omp task
    note(500 + step);
}

static void run_step(int step) {
    int own[2] = {step, step};
    for (int worker = 0; worker < 2; ++worker) {
#pragma omp task
        {
            note(100 * worker + step);
#pragma omp critical
            ++busy;
            await(0);
        }
    }
    await(2);
#pragma omp task if (0)
    run_own_tasks(step);
#pragma omp critical
    busy = 0;
#pragma omp task firstprivate(own)
    {
        own[1] = own[0] + 600; /* CHANGE */
        note(own[1]);          /* USE */
    }
}

int main(int argc, char** argv) {
    int level;
    unsigned long hash = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(3)
#pragma omp master
    for (int step = 0; step < STEPS; ++step) {
        MPI_Barrier(MPI_COMM_WORLD); /* STEP */
#pragma omp taskgroup
        run_step(step);
        history[step] = hash = 31 * hash + 9 * owner[step] + 3 * owner[500 + step] + owner[600 + step];
    }
    printf("hash %lu\n", hash); /* END */
    return MPI_Finalize();
}
