/* Rank 1 ends in one of several ways, with values that no replay repeats. Before that it prints its pid, and waits
 * for the file $GATE. The other ranks wait in a barrier.
 * usage: endings crash|inside|blocked|abort|exit|hang|spin MEGABYTES [dontfork] */
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { TURNS = 5, WORKERS = 2 };

static long *field, *unforked, *shared;
static size_t words;
static long secret;
static int turn;
static int* volatile nowhere;
static pthread_mutex_t held = PTHREAD_MUTEX_INITIALIZER;
static pthread_barrier_t started;

/* Bypasses libc, so that it is not recorded. */
static long unrecorded_random(void) {
    long value = 0, result = SYS_getrandom;
    __asm__ volatile("syscall" : "+a"(result) : "D"(&value), "S"(sizeof value), "d"(0) : "rcx", "r11", "memory");
    return (value >> 8) | 1;
}

static void* work(void* unused) {
    const volatile long worker_token = unrecorded_random();
    /* The job goes on after the save before its time limit, and a sleep would end that save as a timer does. */
    const int has_limit = getenv("SLURM_JOB_END_TIME") != NULL;
    pthread_barrier_wait(&started);
    while (worker_token != 0) {
        if (has_limit) pause(); else usleep(50000); /* WORKER */
    }
    return NULL;
}

static void block(int number) {
    pthread_mutex_lock(&held); /* NOLINT(bugprone-signal-handler) */
}

static void end(const char* how, long local) {
    if (strcmp(how, "blocked") == 0) {
        pthread_mutex_lock(&held);
        signal(SIGSEGV, block);
        *nowhere = 2; /* BLOCKED */
    } else if (strcmp(how, "crash") == 0) {
        *nowhere = 1; /* CRASH */
    } else if (strcmp(how, "inside") == 0) {
        MPI_Allreduce((void*)8, &turn, 1, MPI_INT, MPI_SUM, MPI_COMM_SELF); /* INSIDE */
    } else if (strcmp(how, "abort") == 0) {
        MPI_Abort(MPI_COMM_WORLD, 7); /* ABORT */
    } else if (strcmp(how, "exit") == 0) {
        exit(5); /* EXIT */
    }
    puts("stuck");
    fflush(stdout);
    if (strcmp(how, "hang") == 0) {
        MPI_Recv(&turn, 1, MPI_INT, 0, 9, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* HANG */
    }
    while (local != 0) usleep(1000); /* SPIN */ /* NOLINT(bugprone-infinite-loop) */
}

static void meet(void) {
    MPI_Request request;
    MPI_Ibarrier(MPI_COMM_WORLD, &request);
    for (int done = 0; !done; usleep(1000)) MPI_Test(&request, &done, MPI_STATUS_IGNORE); /* MEET */
}

int main(int argc, char** argv) {
    int rank = 0, provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    words = ((size_t)atoi(argv[2]) << 20) / sizeof *field;
    field = malloc(words * sizeof *field);
    unforked = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (argc > 3) {
        madvise(unforked, 4096, MADV_DONTFORK);
    }
    for (turn = 0; turn < TURNS; ++turn) { /* LOOP */
        memset(field, turn + 1, words * sizeof *field); /* FILL */
        meet();
    }
    if (rank != 1) {
        meet(); /* OTHERS */
    }
    secret = unrecorded_random();
    *unforked = unrecorded_random();
    *shared = unrecorded_random();
    for (size_t i = 0; i < words; i += 97) {
        field[i] = secret + (long)i;
    }
    pthread_barrier_init(&started, NULL, WORKERS + 1);
    for (int i = 0; i < WORKERS; ++i) {
        pthread_t worker;
        pthread_create(&worker, NULL, work, NULL);
    }
    pthread_barrier_wait(&started);
    const long own = unrecorded_random();
    printf("pid %d\n", getpid());
    fflush(stdout);
    while (access(getenv("GATE"), F_OK) != 0) {
        usleep(20000);
    }
    end(argv[1], own); /* END */
    return 0;
}
