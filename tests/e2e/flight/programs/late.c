/* Ranks 0 to 2 pass an index around a ring. Rank 0 spoils it after STEPS steps, and rank 2 fails three steps
 * later. Further ranks only compute.
 * usage: late STEPS crash|abort|error|exit|nan|overrun|hang|spin|poll|timer|well [MEGABYTES [PAUSE_MS [BUSY_STEPS]]]
 * In the first half of the steps, the ranks pause. In the first BUSY_STEPS, rank 2 computes for that time instead. */
#include <math.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { SLOTS = 8, DELAY = 3 };

static double table[SLOTS];
static double field[SLOTS];
static timer_t timer; /* no checkpoint inherits it, so its signal is like one from outside */

/* Takes about 4 ms of processor time. */
static long work(int step) {
    long sum = 0;
#pragma omp parallel for reduction(+ : sum)
    for (int i = 0; i < 1600000; ++i) {
        sum += (i + step) % 7;
    }
    return sum;
}

static long processorMilliseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void workFor(long milliseconds) {
    const long end = processorMilliseconds() + milliseconds;
    while (processorMilliseconds() < end) {
        work(0);
    }
}

static void fail(const char* how, long index, int step) {
    int flag = 0;
    if (strcmp(how, "crash") == 0) {
        table[index] += 1; /* CRASH */
    } else if (strcmp(how, "abort") == 0) {
        MPI_Abort(MPI_COMM_WORLD, 7); /* ABORT */
    } else if (strcmp(how, "error") == 0) {
        MPI_Send(&step, 1, MPI_INT, (int)(index >> 20), 0, MPI_COMM_WORLD); /* ERROR */
    } else if (strcmp(how, "exit") == 0) {
        exit(5); /* EXIT */
    } else if (strcmp(how, "nan") == 0) {
        abort(); /* NAN_SEEN */
    } else if (strcmp(how, "overrun") == 0) {
        long* block = malloc(4 * sizeof *block);
        block[4] = index; /* NOLINT(clang-analyzer-security.ArrayBound) */ /* OVERRUN */
        abort();
    } else if (strcmp(how, "timer") == 0) {
        timer_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 1}, NULL);
        for (int i = 0; i < 100; ++i) {
            work(step);
        }
    } else if (strcmp(how, "hang") == 0) {
        MPI_Recv(&step, 1, MPI_INT, 1, 9, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* HANG */
    }
    if (strcmp(how, "spin") == 0) {
        printf("spins\n");
        fflush(stdout);
    }
    while (strcmp(how, "spin") == 0) {
        work(step);
    }
    while (strcmp(how, "poll") == 0 && !flag) {
        MPI_Iprobe(1, 9, MPI_COMM_WORLD, &flag, MPI_STATUS_IGNORE); /* POLL */
    }
}

int main(int argc, char** argv) {
    const int steps = atoi(argv[1]);
    const size_t words = (argc > 3 ? (size_t)atoi(argv[3]) << 20 : 8) / sizeof(long);
    long* ballast = malloc(words * sizeof *ballast);
    for (size_t i = 0; i < words; ++i) {
        ballast[i] = (long)i + 1;
    }
    if (strcmp(argv[2], "timer") == 0) {
        timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGABRT}, &timer);
    }
    int rank = 0;
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    long pending[DELAY] = {0};
    long total = 0;
    for (int step = 0; step <= steps + DELAY; ++step) {
        long index = step % SLOTS;
        total += work(step) + (time(NULL) > 0 ? 0 : 1); /* STEP */
        if (rank == 0) {
            if (step == steps) {
                index = (long)step << 40; /* SPOIL */
            }
            MPI_Send(&index, 1, MPI_LONG, 1, 0, MPI_COMM_WORLD);
            MPI_Recv(&index, 1, MPI_LONG, 2, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* AWAIT */
        } else if (rank == 1) {
            MPI_Recv(&index, 1, MPI_LONG, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
            MPI_Send(&index, 1, MPI_LONG, 2, 0, MPI_COMM_WORLD); /* FORWARD */
        } else if (rank == 2) {
            const long due = pending[step % DELAY];
            MPI_Recv(&pending[step % DELAY], 1, MPI_LONG, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* TAKE */
            field[step % SLOTS] = sqrt(SLOTS - (double)pending[step % DELAY]); /* ROOT */
            if (due >= SLOTS) { /* CHECK */
                fail(argv[2], due, step); /* FAIL */
            }
            MPI_Send(&index, 1, MPI_LONG, 0, 0, MPI_COMM_WORLD); /* REPLY */
        }
        if (argc > 5 && rank == 2 && step < atoi(argv[5])) {
            workFor(atol(argv[4]));
        } else if (argc > 4 && step < steps / 2) {
            nanosleep(&(struct timespec){.tv_nsec = atol(argv[4]) * 1000000}, NULL);
        }
        if (rank == 0 && step == steps / 2) {
            printf("half way\n");
            fflush(stdout);
        }
    }
    printf("rank %d total %ld\n", rank, total + ballast[0]); /* NOLINT(clang-analyzer-unix.Malloc) */
    MPI_Finalize();
    return 0;
}
