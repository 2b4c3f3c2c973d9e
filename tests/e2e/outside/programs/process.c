/* Usage: process KIND. Signal handlers, helper threads, attribute callbacks and heap layout. `digest` sums up
 * their effects, and `block` shows the state of the heap. */
#include <mpi.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { STEPS = 8 };
#ifdef MPICH
enum { LARGEST_BLOCK = 100 << 10 }; /* larger ones lie among the mappings that UCX makes without libc's mmap */
#else
enum { LARGEST_BLOCK = 4 << 20 };
#endif
volatile unsigned long digest;
unsigned long block;
int step;
double *second;

static void see(long value) {
    digest = digest * 1000003 + value; /* SEE */
}

static void die(int number) { MPI_Abort(MPI_COMM_WORLD, number); } /* NOLINT(bugprone-signal-handler) */

static void on_alarm(int number) {
    usleep(1);
    see(number);
}

static void signals(void) {
    struct sigaction action = {.sa_handler = on_alarm};
    sigset_t old;
    for (int number = 1; number <= SIGRTMAX; ++number) {
        if (number != SIGCHLD && number != SIGCONT && number != SIGTRAP) see(signal(number, die) == die);
    }
    sigfillset(&action.sa_mask);
    sigaction(SIGALRM, &action, NULL);
    sigprocmask(SIG_UNBLOCK, &action.sa_mask, &old);
    see(sigismember(&old, SIGSYS));
    raise(SIGALRM);
    sigprocmask(SIG_BLOCK, &action.sa_mask, NULL);
    usleep(1);
    fclose(fopen("signals.out", "w"));
}

static void on_child(int number) { see(number); }

/* MPI's threads must not take the signal, because they would handle it at any time. */
static void mask_child_signal(int how) {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    sigprocmask(how, &set, NULL);
}

static void child(void) {
    mask_child_signal(SIG_UNBLOCK);
    if (signal(SIGCHLD, on_child) != (step == 0 ? SIG_DFL : on_child)) abort();
    if (step == 4 && system("true") != 0) abort();
}

static pthread_t threads[3];
static int quiet_pipe[2];
static _Atomic int asked, answered;

/* An interrupted sleep would be a change of the program. */
static void *watchdog(void *unused) {
    while (poll(NULL, 0, 1000) == 0) {}
    abort();
    return unused;
}

static void *listener(void *unused) {
    char byte;
    if (read(quiet_pipe[0], &byte, 1) != 1) abort();
    return unused;
}

static void *server(void *unused) {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    while (answered < STEPS) {
        if (usleep(2000) != 0) abort();
        answered = asked;
    }
    return unused;
}

static void helpers(void) {
    if (step == 0 && pipe(quiet_pipe) == 0) {
        pthread_create(&threads[1], NULL, listener, NULL);
        pthread_create(&threads[2], NULL, server, NULL);
    }
    for (++asked; answered != asked;) usleep(100);
    see(answered);
    if (step == STEPS - 1) {
        pthread_cancel(threads[0]);
        see(write(quiet_pipe[1], "q", 1));
        for (int i = 0; i < 3; ++i) see(pthread_join(threads[i], NULL));
    }
}

/* As libraries do, each communicator gets an inner one, which is freed with it. */
struct Inner {
    MPI_Comm comm;
    int generation;
};

static int copy_inner(MPI_Comm comm, int key, void *state, void *value, void *copy, int *flag) {
    struct Inner *old = value, *inner = malloc(sizeof *inner);
    (void)comm, (void)key;
    MPI_Comm_dup(old->comm, &inner->comm);
    inner->generation = old->generation + *(int *)state;
    *(void **)copy = inner;
    *flag = 1;
    return MPI_SUCCESS;
}

static int free_inner(MPI_Comm comm, int key, void *value, void *state) {
    struct Inner *inner = value;
    int sum;
    (void)comm, (void)key, (void)state;
    MPI_Allreduce(&inner->generation, &sum, 1, MPI_INT, MPI_SUM, inner->comm);
    see(sum);
    MPI_Comm_free(&inner->comm);
    free(inner);
    return MPI_SUCCESS;
}

static void callbacks(void) {
    int key, flag;
    MPI_Comm first, copy;
    struct Inner *inner = calloc(1, sizeof *inner);
    MPI_Comm_create_keyval(copy_inner, free_inner, &key, &step);
    MPI_Comm_dup(MPI_COMM_WORLD, &first);
    MPI_Comm_dup(first, &inner->comm);
    MPI_Comm_set_attr(first, key, inner);
    MPI_Comm_dup(first, &copy);
    MPI_Comm_get_attr(copy, key, &inner, &flag);
    see(inner->generation);
    MPI_Comm_delete_attr(first, key);
    MPI_Comm_free(&first);
    MPI_Comm_free(&copy);
    MPI_Comm_free_keyval(&key);
}

static void heap(void) {
    MPI_Comm comm;
    MPI_Datatype type;
    char *special;
    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    MPI_Type_vector(3 + step, 1, 2, MPI_INT, &type);
    MPI_Type_commit(&type);
    MPI_Alloc_mem(3 << 20, MPI_INFO_NULL, &special);
    memset(special, 1, 3 << 20);
    see((long)special);
    for (size_t bytes = 8; bytes < LARGEST_BLOCK; bytes *= 3) see((long)malloc(bytes));
    MPI_Free_mem(special);
    if (step == STEPS - 1) {
        enum { N = 9001 };
        double *volatile first = malloc(N * sizeof *first);
        second = calloc(N, sizeof *second);
        for (int i = 0; i < N + 3; ++i) first[i] = 7; /* OVERRUN */
    }
}

static void openmp(void) {
    long sum = 0;
#pragma omp parallel for num_threads(2) reduction(+ : sum)
    for (int i = 0; i < 100; ++i) sum += i * step;
    see(sum);
}

static void on_own_signal(int number) { see(number); }

static void pid(void) {
    signal(SIGUSR1, on_own_signal);
    srand(getpid() + step);
    see(rand());
    kill(getpid(), SIGUSR1);
    MPI_Bcast((void *)&digest, 1, MPI_UNSIGNED_LONG, 0, MPI_COMM_WORLD);
}

#define KIND(function) if (strcmp(argv[1], #function) == 0) function()

int main(int argc, char **argv) {
    int provided;
    if (strcmp(argv[1], "helpers") == 0) pthread_create(&threads[0], NULL, watchdog, NULL);
    if (strcmp(argv[1], "child") == 0) mask_child_signal(SIG_BLOCK);
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (step = 0; step < STEPS; ++step) {
        KIND(signals); KIND(helpers); KIND(callbacks); KIND(heap); KIND(openmp); KIND(child); KIND(pid);
        block = (unsigned long)malloc(100 + 400 * step);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("digest %lu\n", digest);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LATE */
    return 0;
}
