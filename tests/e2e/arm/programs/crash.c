/* Crashes in its fourth step, beside a sleeping thread and with known values in two registers. */
#include <mpi.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

__thread int own; /* GCC describes no place for a static one */
static long* field;

static void* idle(void* unused) {
    for (;;) pause();
    return unused;
}

static void fail(volatile int* nowhere) {
#ifdef __aarch64__ /* the linter reads this file on other processors too */
    register long last __asm__("x7") = 7007;
    register double real __asm__("d5") = 5.25;
    __asm__ volatile("str wzr, [%0]" : : "r"(nowhere), "r"(last), "w"(real) : "memory"); /* CRASH */
#endif
}

int main(int argc, char** argv) {
    pthread_t thread;
    MPI_Init(&argc, &argv);
    pthread_create(&thread, NULL, idle, NULL);
    field = calloc(100000, sizeof *field);
    for (int step = 0; step < 10; ++step) {
        field[99999] += step;
        own = 40 + step;
        MPI_Barrier(MPI_COMM_WORLD);
        if (step == 3) fail(NULL); /* FAIL */
    }
    return MPI_Finalize();
}
