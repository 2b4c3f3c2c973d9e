/* Helper threads make an invalid sleep again and again. In a past process, each one raises a signal. */
#include <mpi.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static void* doze(void* unused) {
    for (;;) syscall(SYS_nanosleep, &(struct timespec){0, -1}, NULL);
    return unused;
}

int main(int argc, char** argv) {
    int provided;
    pthread_t helpers[3];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int i = 0; i < 3; i++) pthread_create(&helpers[i], NULL, doze, NULL);
    for (int step = 0; step < 20; step++) MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize(); /* LAST */
}
