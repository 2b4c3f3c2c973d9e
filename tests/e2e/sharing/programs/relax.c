/* The argument chooses how rank 1 fails in step 30. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

double weight(int step);

static double u[8] = {1, 1, 1, 1, 1, 1, 1, 1};

static long truePid(void) {
    long result = SYS_getpid;
    __asm__ volatile("syscall" : "+a"(result) : : "rcx", "r11");
    return result;
}

static void fail(const char* how) {
    volatile int* nowhere = NULL;
    if (strcmp(how, "crash") == 0 || strcmp(how, "diverge") == 0) {
        *nowhere = 1; /* NOLINT(clang-analyzer-core.NullDereference) */ /* CRASH */
    } else if (strcmp(how, "exit") == 0) {
        exit(3); /* EXIT */
    } else if (strcmp(how, "spin") == 0) {
        while (u[3] > 0) { u[4] += 1; } /* SPIN */
    } else if (strcmp(how, "sleep") == 0) {
        while (u[3] > 0) { usleep(1000); } /* SLEEP */
    } else if (strncmp(how, "nan", 3) == 0) {
        u[0] = sqrt(u[1] - 1000); /* ROOT */
    } else if (strcmp(how, "hang") == 0) {
        MPI_Recv(u, 1, MPI_DOUBLE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* HANG */
    }
}

int main(int argc, char** argv) {
    const char* how = argc > 1 ? argv[1] : "well";
    const int steps = argc > 2 ? atoi(argv[2]) : 40;
    const long pid = truePid();
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0 && strcmp(how, "read") == 0 && scanf("%lf", &u[0]) != 1) {
        MPI_Abort(MPI_COMM_WORLD, 4);
    }
    if (getenv("RELAX_GATE") != NULL) {
        puts("waits");
        fflush(stdout);
        while (access(getenv("RELAX_GATE"), F_OK) != 0) {
            usleep(10000);
        }
    }
    for (int step = 0; step < steps; step++) {
        double total = 0;
        for (int i = 1; i < 8; i++) {
            u[i] += weight(step); /* UPDATE */
        }
        if (rank == 1 && step == 30) {
            fail(how); /* FAIL */
        }
        if (rank == 0 && strcmp(how, "diverge") == 0 && truePid() != pid) {
            MPI_Barrier(MPI_COMM_SELF);
        }
        if (strcmp(how, "nan_in_place") == 0) {
            total = u[0];
            MPI_Allreduce(MPI_IN_PLACE, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* IN_PLACE */
        } else {
            MPI_Allreduce(&u[0], &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
        }
        if (rank == 0 && step < 40 && step % 10 == 9) {
            printf("step %d total %g\n", step, fabs(total)); /* PRINT */
            fflush(stdout);
        }
    }
    MPI_Finalize(); /* END */
    return 0;
}
