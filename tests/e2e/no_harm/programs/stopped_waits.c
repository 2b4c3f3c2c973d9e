/* Two threads wait in calls that the kernel does not restart after a stop. At last a handler interrupts both. */
#include <errno.h>
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <unistd.h>

static atomic_int interruptions, over, ended;

static void note(int number) {
    (void)number;
}

static void* await(void* usesEpoll) {
    const int events = epoll_create1(0);
    const struct timespec limit = {1000, 0};
    struct epoll_event event;
    sigset_t never;
    sigemptyset(&never);
    sigaddset(&never, SIGUSR2);
    while (!over) {
        const int result = usesEpoll ? epoll_wait(events, &event, 1, 1000000) : sigtimedwait(&never, NULL, &limit);
        interruptions += result < 0 && errno == EINTR && !over;
    }
    ended++;
    return NULL;
}

__attribute__((noinline)) void stopHere(void) {
    usleep(100000);
}

int main(int argc, char** argv) {
    int level;
    pthread_t threads[2];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    signal(SIGUSR1, note);
    pthread_create(&threads[0], NULL, await, NULL);
    pthread_create(&threads[1], NULL, await, threads);
    usleep(300000);
    stopHere();
    over = 1;
    while (ended != 2) {
        pthread_kill(threads[0], SIGUSR1);
        pthread_kill(threads[1], SIGUSR1);
        usleep(50000);
    }
    printf("%d interruptions\n", interruptions);
    return MPI_Finalize();
}
