/* Waits in a system call that fails with EINTR after a mere stop, and prints what it sees of its signal actions. */
#include <errno.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    struct sigaction action;
    sigaction(SIGTERM, NULL, &action);
    printf("default action %d\n", action.sa_handler == SIG_DFL && signal(SIGINT, SIG_IGN) == SIG_DFL);
    fflush(stdout);
    const int events = epoll_create1(0);
    struct epoll_event event;
    int failures = 0;
    while (access(getenv("GATE"), F_OK) != 0) {
        failures += epoll_wait(events, &event, 1, 200) < 0 && errno == EINTR; /* EPOLL */
    }
    printf("failures %d\n", failures);
    return MPI_Finalize();
}
