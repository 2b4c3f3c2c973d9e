/* The main thread fills a pipe that a second thread drains, and then joins that thread. */
#include <mpi.h>
#include <pthread.h>
#include <unistd.h>

static char block[1 << 20];
static int ends[2];

static void* drain(void* unused) {
    static char piece[1 << 16];
    while (read(ends[0], piece, sizeof piece) > 0) {
        usleep(1000);
    }
    return unused;
}

int main(int argc, char** argv) {
    int level;
    pthread_t reader;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    pipe(ends);
    pthread_create(&reader, NULL, drain, NULL);
    MPI_Barrier(MPI_COMM_WORLD);
    for (int i = 0; i < 40; i++) {
        write(ends[1], block, sizeof block); /* WRITE */
    }
    close(ends[1]);
    pthread_join(reader, NULL);
    return MPI_Finalize();
}
