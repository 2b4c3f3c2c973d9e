/* Two threads mix random bytes into a hash, in the order in which they get a mutex. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/random.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static unsigned hash;

static void* mix(void* unused) {
    for (int i = 0; i < 5; i++) {
        unsigned char byte = 0;
        getentropy(&byte, 1);
        usleep(4 * byte);
        pthread_mutex_lock(&mutex);
        hash = hash * 31 + byte;
        pthread_mutex_unlock(&mutex);
    }
    return unused;
}

int main(int argc, char** argv) {
    int level, rank;
    unsigned total = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 4; step++) {
        pthread_t other;
        pthread_create(&other, NULL, mix, NULL);
        mix(NULL);
        pthread_join(other, NULL);
        MPI_Allreduce(&hash, &total, 1, MPI_UNSIGNED, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("rank %d hash %u\n", rank, hash);
    return MPI_Finalize();
}
