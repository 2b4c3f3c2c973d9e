/* Uses the libc functions that are defined differently before glibc 2.34 or 2.36. Each step appends a line. */
#define _GNU_SOURCE
#include <aio.h>
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <gnu/libc-version.h>
#include <mpi.h>
#include <pthread.h>
#include <semaphore.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static void append(int step) {
    struct stat by_path, by_link, by_directory, by_descriptor;
    const int file = open("steps", O_WRONLY | O_CREAT, 0600);
    assert(stat("steps", &by_path) == 0 && lstat("steps", &by_link) == 0);
    assert(fstatat(AT_FDCWD, "steps", &by_directory, 0) == 0 && fstat(file, &by_descriptor) == 0);
    assert(by_path.st_size == 2 * step && by_link.st_size == 2 * step);
    assert(by_directory.st_size == 2 * step && by_descriptor.st_size == 2 * step);
    char line[] = {'0' + step, '\n'};
    struct aiocb request = {.aio_fildes = file, .aio_buf = line, .aio_nbytes = 2, .aio_offset = 2 * step};
    assert(aio_write(&request) == 0);
    while (aio_error(&request) == EINPROGRESS) {
        usleep(1000);
    }
    assert(aio_return(&request) == 2 && close(file) == 0);
}

/* The first versions of these functions fail the assertions. */
static void use_versioned_functions(void) {
    char* path = realpath("steps", NULL);
    assert(path != NULL);
    free(path);

    glob_t found;
    assert(symlink("absent", "dangling") == 0 && glob("dangling", 0, NULL, &found) == 0);
    assert(unlink("dangling") == 0);
    globfree(&found);

    pid_t child;
    char* arguments[] = {"./script", NULL};
    assert(close(creat("script", 0700)) == 0);
    assert(posix_spawn(&child, "./script", NULL, NULL, arguments, environ) == ENOEXEC);

    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_cond_t condition;
    pthread_condattr_t monotonic;
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&condition, &monotonic);
    struct timespec deadline, now;
    clock_gettime(CLOCK_MONOTONIC, &deadline);
    deadline.tv_sec += 1;
    deadline.tv_nsec = 0;
    pthread_mutex_lock(&mutex);
    assert(pthread_cond_timedwait(&condition, &mutex, &deadline) == ETIMEDOUT);
    clock_gettime(CLOCK_MONOTONIC, &now);
    assert(now.tv_sec >= deadline.tv_sec);
}

static void use_shared_objects(void) {
    assert(sem_open("/semaphore", O_CREAT | O_EXCL, 0600, 1) != SEM_FAILED);
    assert(sem_open("/semaphore", 0) != SEM_FAILED && sem_unlink("/semaphore") == 0);
    assert(shm_open("/memory", O_RDWR | O_CREAT | O_EXCL, 0600) >= 0 && shm_unlink("/memory") == 0);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 4; ++step) {
        append(step);
        use_shared_objects();
        MPI_Barrier(MPI_COMM_WORLD); /* STOP */
    }
    use_versioned_functions();
    printf("glibc %s\n", gnu_get_libc_version());
    MPI_Finalize();
}
