/* Imitates the deadlock of Open MPI 4's launcher: it runs the launcher that LAUNCHER names, and then waits for
 * a lock for ever. With CRASH in the environment, it crashes instead. */
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int argc, char** argv) {
    char* launcher = getenv("LAUNCHER");
    if (argc < 2 || launcher == NULL) {
        return 2;
    }
    if (fork() == 0) {
        argv[0] = launcher;
        execv(launcher, argv);
        _exit(127);
    }
    wait(NULL);
    if (getenv("CRASH") != NULL) {
        raise(SIGSEGV);
    }
    sem_t never;
    sem_init(&never, 0, 0);
    return sem_wait(&never);
}
