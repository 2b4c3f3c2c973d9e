/* Imitates the deadlock of Open MPI's launcher: it runs the launcher that LAUNCHER names, and then waits for
 * a lock for ever. With CRASH in the environment, it crashes instead. With SLOW, the wait ends when another
 * thread has written to a slow reader. */
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/select.h>
#include <sys/wait.h>
#include <unistd.h>

static sem_t written;

static void* writeOrIdle(void* unused) {
    static char output[1 << 20];
    int ends[2];
    if (getenv("SLOW") == NULL || pipe(ends) != 0) {
        select(0, NULL, NULL, NULL, NULL);
    } else if (fork() == 0) {
        close(ends[1]);
        sleep(6);
        while (read(ends[0], output, sizeof output) > 0) {
        }
        _exit(0);
    } else if (write(ends[1], output, sizeof output) == sizeof output) {
        sem_post(&written);
    }
    return unused;
}

int main(int argc, char** argv) {
    char* launcher = getenv("LAUNCHER");
    if (argc < 2 || launcher == NULL) {
        return 2;
    }
    if (strcmp(argv[1], "--version") == 0 || fork() == 0) {
        argv[0] = launcher;
        execv(launcher, argv);
        _exit(127);
    }
    wait(NULL);
    if (getenv("CRASH") != NULL) {
        raise(SIGSEGV);
    }
    pthread_t thread;
    sem_init(&written, 0, 0);
    pthread_create(&thread, NULL, writeOrIdle, NULL);
    return sem_wait(&written);
}
