/* Each step rewrites a field, and passes a halo around a ring. Arguments are NAME=NUMBER:
     mb      size of the field in MiB          halo    KiB received per step
     steps   number of steps                   ms      sleep in each step
     clocks  readings of MPI_Wtime per step    abort   1: rank 1 calls MPI_Abort after the last step
     grow    MiB that a rank then fills        logged  1: rank 1 prints the length of its log
     large   steps with that halo; later ones have 8 bytes
     linger  seconds to sleep at the end
     thread  1: a second thread reads the clock and takes a lock in each step */
#define _GNU_SOURCE
#include <glob.h>
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

long step, ticks, received;
double timer;
static char** arguments;

static long option(const char* name, long otherwise) {
    for (char** word = arguments; *word != NULL; ++word) {
        if (strncmp(*word, name, strlen(name)) == 0 && (*word)[strlen(name)] == '=') {
            return atol(*word + strlen(name) + 1);
        }
    }
    return otherwise;
}

/* The sparse files of the agent are as long as all that was ever logged. */
static long loggedBytes(void) {
    char text[256];
    glob_t files;
    long bytes = 0;
    snprintf(text, sizeof text, "/proc/%d/fd/*", getppid());
    glob(text, 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; ++i) {
        struct stat status, link;
        memset(text, 0, sizeof text);
        /* The agent has each file open a second time, only for writing. */
        if (lstat(files.gl_pathv[i], &link) == 0 && (link.st_mode & S_IRUSR) != 0 &&
            readlink(files.gl_pathv[i], text, sizeof text - 1) > 0 &&
            strstr(text, "/stopline-data-") != NULL && stat(files.gl_pathv[i], &status) == 0) {
            bytes += status.st_size;
        }
    }
    return bytes;
}

/* It sleeps, so that the ranks can share a core. */
static void await(MPI_Request* requests) {
    MPI_Status statuses[2];
    for (int done = 0; MPI_Testall(2, requests, &done, statuses), !done;) {
        usleep(200);
    }
}

/* Creates the file `ready`, waits for `grow`, and creates `grown`. */
static void grow(size_t bytes) {
    fclose(fopen("ready", "w"));
    while (access("grow", F_OK) != 0) {
        usleep(10000);
    }
    char* memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    madvise(memory, bytes, MADV_HUGEPAGE); /* faster */
    for (size_t at = 0; at < bytes; at += 4096) {
        memory[at] = 1;
    }
    MPI_Barrier(MPI_COMM_WORLD);
    fclose(fopen("grown", "w"));
}

static void* tick(void* unused) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    for (struct timespec now;; usleep(1000)) {
        pthread_mutex_lock(&lock);
        clock_gettime(CLOCK_MONOTONIC, &now);
        pthread_mutex_unlock(&lock);
    }
    return unused;
}

int main(int argc, char** argv) {
    int rank, size, provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    arguments = argv;
    const long cells = option("mb", 1) << 17, edge = option("halo", 1) << 7, clocks = option("clocks", 0);
    long* field = calloc(cells, sizeof *field);
    long* halo = calloc(edge, sizeof *halo);
    pthread_t thread;
    if (option("thread", 0)) {
        pthread_create(&thread, NULL, tick, NULL);
    }
    const double begin = MPI_Wtime();
    for (step = 0; step < option("steps", 1); ++step) {
        MPI_Request requests[2];
        const int count = step < option("large", step + 1) ? edge : 1;
        for (long i = 0; i < cells; ++i) {
            field[i] = step;
        }
        MPI_Irecv(halo, count, MPI_LONG, (rank + size - 1) % size, 0, MPI_COMM_WORLD, &requests[0]);
        MPI_Isend(field, count, MPI_LONG, (rank + 1) % size, 0, MPI_COMM_WORLD, &requests[1]);
        await(requests);
        received += halo[count - 1];
        for (long i = 0; i < clocks; ++i) {
            timer = MPI_Wtime(); /* READ */
            ticks += (long)(timer * 1e9) % 1000;
        }
        usleep(1000 * option("ms", 0));
    }
    const double seconds = MPI_Wtime() - begin; /* NOLINT(clang-analyzer-unix.Malloc) */
    if (option("grow", 0)) {
        grow((size_t)option("grow", 0) << 20);
    }
    if (rank == 1) {
        printf("ticks %ld, logged %ld, Time in seconds = %f\n", ticks,
               option("logged", 0) ? loggedBytes() : 0, seconds);
        fflush(stdout);
    }
    if (rank == 1 && option("abort", 0)) {
        MPI_Abort(MPI_COMM_WORLD, 7); /* ABORT */
    }
    while (option("abort", 0)) {
        pause();
    }
    sleep(option("linger", 0));
    MPI_Finalize();
    return 0;
}
