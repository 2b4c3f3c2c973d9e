/* usage: habits NAME [NUMBER...]
 * Things that programs do with libc, each of which prints a line that is the same in every plain run. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <mpi.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static int rank;
static char** numbers;
static char sent[1 << 20], received[1 << 20];

static void exchange(int mebibytes) {
    for (int i = 0; i < mebibytes; ++i) {
        MPI_Sendrecv(sent, sizeof sent, MPI_CHAR, 1 - rank, 0, received, sizeof received, MPI_CHAR, 1 - rank, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
}

/* Rank 1 tries to take the lock after each way in which rank 0 changes the file for the first time. */
static void keepsLocks(void) {
    for (int way = 0; way < 5; ++way) {
        char name[] = {'o', 'l', 'd', (char)('0' + way), '\0'};
        const int fd = open(name, O_WRONLY);
        if (rank == 0) {
            lockf(fd, F_LOCK, 0);
            switch (way) {
            case 0: write(fd, "new", 3); break;
            case 1: ftruncate(fd, 2); break;
            case 2: chmod(name, 0600); break;
            case 3: link(name, "second name"); break;
            default: fopen(name, "r+");
            }
        }
        MPI_Barrier(MPI_COMM_WORLD);
        if (rank == 1) printf("%s%s", lockf(fd, F_TLOCK, 0) == 0 ? "free" : "locked", way < 4 ? " " : "\n");
        MPI_Barrier(MPI_COMM_WORLD);
    }
}

/* As HDF5 does whenever it opens a file. */
static void relocks(void) {
    int refused = 0;
    for (int step = 0; step < 60; ++step) {
        const int fd = open(rank == 0 ? "old0" : "old1", O_RDWR);
        refused += flock(fd, LOCK_EX | LOCK_NB) != 0;
        int size;
        MPI_Allreduce(&step, &size, 1, MPI_INT, MPI_MAX, MPI_COMM_SELF);
        close(fd);
    }
    MPI_Allreduce(MPI_IN_PLACE, &refused, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0) printf("refused %d\n", refused);
}

static void* saveResult(void* unused) {
    static char path[PATH_MAX];
    FILE* file = fopen("result.tmp", "w");
    fputs("result\n", file);
    fclose(file);
    mkdir("first", 0700);
    rename("result.tmp", "first/result");
    rename("first", "second");
    rename("old0", "second/old");
    return realpath("second/result", path) != NULL && getcwd(path, sizeof path) != NULL ? unused : NULL;
}

static void smallStack(void) {
    pthread_attr_t attributes;
    pthread_t thread;
    void* result = NULL;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, 16 << 10);
    if (rank == 0 && pthread_create(&thread, &attributes, saveResult, "saved") == 0) {
        pthread_join(thread, &result);
        puts(result);
    }
}

static void readClock(int number) {
    (void)number;
    time(NULL);
}

static void timerHandler(void) {
    const int fd = open("/dev/zero", O_RDONLY);
    long total = 0;
    signal(SIGALRM, readClock);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 500}, {0, 500}}, NULL);
    for (int i = 0; rank == 0 && i < 4000; ++i) total += read(fd, received, 8192) >= 0 || errno == EINTR;
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 0}, {0, 0}}, NULL);
    if (rank == 0) printf("read %ld\n", total);
}

static void* awaitPost(void* semaphore) {
    const struct timespec deadline = {time(NULL) + 300, 0};
    return sem_timedwait(semaphore, &deadline) == 0 ? "posted" : strerror(errno);
}

static void timedWait(void) {
    sem_t semaphore;
    pthread_t thread;
    void* result;
    sem_init(&semaphore, 0, 0);
    pthread_create(&thread, NULL, awaitPost, &semaphore);
    for (int step = 0; step < 30; ++step) {
        usleep(2000);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    sem_post(&semaphore);
    pthread_join(thread, &result);
    if (rank == 0) puts(result);
}

/* Exchanges, then writes mebibytes to $TMPDIR in the way that the third number selects. */
static void fillsScratch(void) {
    exchange(atoi(numbers[0]));
    if (rank != 0) return;
    char name[PATH_MAX];
    sprintf(name, "%s/result", getenv("TMPDIR"));
    const size_t size = (size_t)atoi(numbers[1]) << 20;
    char* data = malloc(size);
    for (size_t i = 0; i < size; i += 512) data[i] = (char)(i / 512 % 251);
    FILE* file = fopen(name, "w+");
    const struct iovec parts[] = {{data, 1000}, {data + 1000, size - 2000}, {data + size - 1000, 1000}};
    const int way = atoi(numbers[2]), fd = fileno(file);
    int whole = way == 0 && fwrite(data, size, 1, file) == 1;
    if (way == 1) whole = write(fd, data, size) == (ssize_t)size;
    if (way == 2) whole = pwritev(fd, parts, 3, 0) == (ssize_t)size;
    if (way > 2) whole = posix_fallocate(fd, 0, (off_t)size) == 0 && pwrite(fd, data, size, 0) == (ssize_t)size;
    int equal = fflush(file) == 0 && !ferror(file);
    for (size_t i = 0; equal && i < size; i += 512) equal = pread(fd, received, 1, (off_t)i) == 1 && received[0] == data[i];
    printf("whole %d equal %d\n", whole, equal); /* NOLINT(clang-analyzer-unix.Malloc) */
    unlink(name);
}

/* Replaces an input that it has read, on a disk that has room for only one such file. */
static void replacesInput(void) {
    if (rank != 0) return;
    close(open("large", O_RDONLY));
    unlink("large");
    const int fd = open("result", O_WRONLY | O_CREAT, 0644);
    long total = 0;
    for (int i = 0; i < atoi(numbers[0]); ++i) total += write(fd, sent, sizeof sent);
    printf("wrote %ld\n", total);
}

/* Exchanges, then takes memory slowly. */
static void fillsMemory(void) {
    exchange(atoi(numbers[0]));
    for (int i = 0; rank == 0 && i < atoi(numbers[1]); ++i) {
        memset(malloc(1 << 20), 1, 1 << 20);
        usleep(8000); /* NOLINT(clang-analyzer-unix.Malloc) */
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) puts("allocated");
}

/* Has much to log, but writes only a few bytes into an existing file. */
static void writesLittle(void) {
    exchange(30);
    for (int step = 0; step < atoi(numbers[0]); ++step) {
        int value = 0;
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        MPI_Sendrecv_replace(&value, 1, MPI_INT, 0, step % 30000, 0, step % 30000, MPI_COMM_SELF, MPI_STATUS_IGNORE);
    }
    if (rank == 0) printf("updated %ld\n", (long)write(open("large", O_RDWR), "new", 3));
}

static void writesSteps(void) {
    FILE* file = rank == 0 ? fopen("steps", "w") : NULL;
    for (int step = 0; step < atoi(numbers[0]); ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
        if (file != NULL) fprintf(file, "%d\n", step), fflush(file); /* STEP */
    }
}

static void waitsForKill(void) {
    MPI_Barrier(MPI_COMM_WORLD);
    close(creat("started", 0644));
    sleep(120);
}

int main(int argc, char** argv) {
    static const struct {
        const char* name;
        void (*function)(void);
    } habits[] = {{"keeps-locks", keepsLocks},     {"relocks", relocks},           {"small-stack", smallStack},
                  {"timer-handler", timerHandler}, {"timed-wait", timedWait},      {"fills-scratch", fillsScratch},
                  {"replaces-input", replacesInput}, {"fills-memory", fillsMemory}, {"writes-little", writesLittle},
                  {"writes-steps", writesSteps},   {"waits-for-kill", waitsForKill}};
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    numbers = argv + 2;
    for (size_t i = 0; i < sizeof habits / sizeof *habits; ++i) {
        if (strcmp(habits[i].name, argv[1]) == 0) habits[i].function();
    }
    fflush(stdout);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
