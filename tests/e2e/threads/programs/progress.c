/* Like a task library, it saves the actions of signals and leaves all of MPI to a thread that ends early. */
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>

void (*saved)(int);
int total;

static void* communicate(void* unused) {
    int level;
    MPI_Init_thread(NULL, NULL, MPI_THREAD_SERIALIZED, &level);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return unused;
}

static void report(int number) {
    total = number;
}

int main(void) {
    pthread_t caller;
    saved = signal(SIGTRAP, report);
    pthread_create(&caller, NULL, communicate, NULL);
    pthread_join(caller, NULL);
    total = 42;
    printf("default %d\n", saved == SIG_DFL);
    return 0;
}
