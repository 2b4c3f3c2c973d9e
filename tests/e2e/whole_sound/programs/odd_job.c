/* Time steps of 20 ms with one barrier each. The argument chooses what else the job does:
     mapped   it keeps its values in a shared mapping of a large file
     sleeper  a thread waits in thrd_sleep
     crash    rank 1 is large and aborts in step 50, and rank 0 makes one more call after the save
     exit     all ranks call exit(0) in step 50, and an exit handler calls MPI_Finalize */
#include <fcntl.h>
#include <mpi.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <threads.h>
#include <unistd.h>

enum { MAPPED_BYTES = 80 << 20, LARGE_BYTES = 200 << 20, LAST_STEP = 50 };
long step, *field;

static void* rest(void* unused) {
    thrd_sleep(&(struct timespec){.tv_sec = 3600}, NULL);
    return unused;
}

static void finalize(void) {
    MPI_Finalize();
}

int main(int argc, char** argv) {
    int rank, provided;
    const char* const what = argv[1];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (strcmp(what, "mapped") == 0) {
        const int file = open("field.bin", O_RDWR | O_CREAT, 0644);
        if (ftruncate(file, MAPPED_BYTES) != 0) {
            return 1;
        }
        field = mmap(NULL, MAPPED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        field[0] = 42;
    } else if (strcmp(what, "sleeper") == 0) {
        pthread_t thread;
        pthread_create(&thread, NULL, rest, NULL);
    } else if (strcmp(what, "crash") == 0 && rank == 1) {
        field = memset(malloc(LARGE_BYTES), 1, LARGE_BYTES);
    }
    const int ends = strcmp(what, "crash") == 0 || strcmp(what, "exit") == 0;
    close(open("running", O_WRONLY | O_CREAT, 0644));
    for (int isOpen = 0; !isOpen; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        if (step == LAST_STEP && strcmp(what, "exit") == 0) { /* LOOK */
            atexit(finalize);
            exit(0);
        }
        if (step == LAST_STEP && ends && rank == 1) {
            abort();
        }
        usleep(step == LAST_STEP ? 200000 : 20000);
        isOpen = !ends && access("gate", F_OK) == 0;
    }
    const char done[] = "done after the gate\n";
    return MPI_Finalize() + (write(STDOUT_FILENO, done, sizeof done - 1) < 0);
}
