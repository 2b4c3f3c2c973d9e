/* The main thread waits at a barrier in the first round. It waits in the second only until the file "stop"
   exists, for which the worker asks the kernel itself. */
#include <fcntl.h>
#include <mpi.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

long rounds;
static pthread_barrier_t both;

static void compute(void) {
    for (volatile long i = 0; i < 100000000; ++i) {
    }
}

static void *work(void *unused) {
    compute();
    pthread_barrier_wait(&both);
    while (syscall(SYS_faccessat, AT_FDCWD, "stop", F_OK) != 0) {
        syscall(SYS_nanosleep, &(struct timespec){.tv_nsec = 100000000}, NULL);
    }
    pthread_barrier_wait(&both);
    return unused;
}

int main(int argc, char **argv) {
    pthread_t worker;
    MPI_Init(&argc, &argv);
    pthread_barrier_init(&both, NULL, 2);
    MPI_Barrier(MPI_COMM_WORLD);
    pthread_create(&worker, NULL, work, NULL);
    for (rounds = 0; rounds < 2; ++rounds) {
        if (rounds == 1) {
            compute();
            close(creat("blocked", 0600));
        }
        pthread_barrier_wait(&both);
    }
    pthread_join(worker, NULL);
    MPI_Finalize();
    return 0;
}
