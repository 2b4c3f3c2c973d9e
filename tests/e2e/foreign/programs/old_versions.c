/* Uses the first versions of glibc's functions, where they behave differently from the current ones. */
#define _GNU_SOURCE
#include <glob.h>
#include <mpi.h>
#include <pthread.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define FIRST(name) __asm__(".symver " #name ", " #name "@GLIBC_2.2.5")
FIRST(pthread_cond_init);
FIRST(pthread_cond_wait);
FIRST(pthread_cond_signal);
FIRST(glob);
FIRST(realpath);
FIRST(posix_spawn);

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed;
static int ready;

static void* wake(void* unused) {
    pthread_mutex_lock(&mutex);
    ready = 1;
    pthread_cond_signal(&changed);
    pthread_mutex_unlock(&mutex);
    return unused;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    pthread_t waker;
    pthread_cond_init(&changed, NULL);
    pthread_mutex_lock(&mutex);
    pthread_create(&waker, NULL, wake, NULL);
    while (!ready) pthread_cond_wait(&changed, &mutex);
    pthread_mutex_unlock(&mutex);
    pthread_join(waker, NULL);

    glob_t found, without_lstat = {.gl_stat = stat};
    pid_t child;
    int status = 0;
    char* command[] = {"./no_interpreter", NULL};
    if (posix_spawn(&child, command[0], NULL, NULL, command, command + 1) == 0) waitpid(child, &status, 0);
    printf("result: woken %d, link %d %d, allocated %d, shell %d\n", ready, glob("dangling", 0, NULL, &found) == 0,
           glob("dangling", GLOB_ALTDIRFUNC, NULL, &without_lstat) == 0, realpath(".", NULL) != NULL, WEXITSTATUS(status));
    return MPI_Finalize();
}
