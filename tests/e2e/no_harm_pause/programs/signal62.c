/* Uses the signal of Stopline's checkpoints in the ordinary ways, and prints what it has seen.
     all      1: its threads block all signals, and not only this one
     threads  0: it starts no threads       values  0: it does without sigqueue and signalfd, which a replay lacks */
#define _GNU_SOURCE
#include "common.inc"
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/signalfd.h>
#include <time.h>

enum { SIGNAL = 62 };
static volatile sig_atomic_t handled, values, wasMasked;
static atomic_int over, interrupted;
static sigset_t only, blocked;
long step;

static int isBlocked(int number) {
    sigset_t now;
    pthread_sigmask(SIG_BLOCK, NULL, &now);
    return sigismember(&now, number);
}

static void onSignal(int number, siginfo_t* info, void* context) {
    (void)context;
    ++handled;
    values += info->si_code == SI_QUEUE ? info->si_value.sival_int : 0;
    wasMasked = isBlocked(number) && isBlocked(SIGUSR2) && !isBlocked(SIGUSR1);
}

static void* sleeper(void* unused) {
    while (!over) {
        interrupted += usleep(300000) != 0;
    }
    return unused;
}

static void* spinner(void* unused) {
    while (!over) {
        sched_yield();
    }
    return unused;
}

static void steps(int count) {
    for (int i = 0; i < count; ++i, ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
        usleep(20000);
    }
}

static void queue(int value) {
    if (option("values", 1)) {
        sigqueue(getpid(), SIGNAL, (union sigval){.sival_int = value});
    } else {
        kill(getpid(), SIGNAL);
    }
}

static void takeWhileBlocked(void) {
    sigset_t pending;
    siginfo_t info;
    struct signalfd_siginfo record = {0};
    const struct timespec patience = {2, 0};
    queue(11);
    steps(5);
    sigpending(&pending);
    printf("blocked %d, pending %d, handled %d\n", isBlocked(SIGNAL), sigismember(&pending, SIGNAL), handled);
    queue(12);
    for (int i = 0; i < 2; ++i) {
        const int number = sigtimedwait(&only, &info, &patience);
        printf("took %d with %d\n", number, number > 0 ? info.si_value.sival_int : 0);
    }
    if (!option("values", 1)) {
        return;
    }
    const int source = signalfd(-1, &only, SFD_NONBLOCK);
    raise(SIGNAL);
    steps(5);
    (void)!read(source, &record, sizeof record);
    printf("read %d\n", (int)record.ssi_signo);
}

static void handle(void) {
    struct sigaction action = {.sa_sigaction = onSignal, .sa_flags = SA_SIGINFO};
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGNAL};
    const struct itimerspec soon = {.it_value = {0, 200000000}};
    timer_t timer;
    int ends[2];
    char byte;
    sigaddset(&action.sa_mask, SIGUSR2);
    sigaction(SIGNAL, &action, NULL);
    pthread_sigmask(SIG_UNBLOCK, &blocked, NULL);
    for (int i = 1; i <= 5; ++i) {
        raise(SIGNAL);
        pthread_kill(pthread_self(), SIGNAL);
        kill(getpid(), SIGNAL);
        queue(i);
        steps(2);
    }
    printf("handled %d with %d, masked %d\n", handled, values, wasMasked);
    fflush(stdout); /* HANDLED */
    action.sa_flags |= SA_RESETHAND;
    sigaction(SIGNAL, &action, NULL);
    timer_create(CLOCK_MONOTONIC, &event, &timer);
    timer_settime(timer, 0, &soon, NULL);
    const int failed = pipe(ends) == 0 && handled == 20 && read(ends[0], &byte, 1) < 0 && errno == EINTR;
    sigaction(SIGNAL, NULL, &action);
    printf("interrupted %d, reset %d\n", failed, action.sa_handler == SIG_DFL);
}

int main(int argc, char** argv) {
    pthread_t threads[2] = {0};
    words = argv;
    sigaddset(&only, SIGNAL);
    blocked = only;
    if (option("all", 0)) {
        sigfillset(&blocked);
    }
    sigprocmask(SIG_BLOCK, &blocked, NULL);
    start(&argc, &argv);
    if (option("threads", 1)) {
        pthread_create(&threads[0], NULL, sleeper, NULL);
        pthread_create(&threads[1], NULL, spinner, NULL);
    }
    steps(10);
    takeWhileBlocked();
    handle();
    over = 1;
    for (int i = 0; i < 2 && option("threads", 1); ++i) {
        pthread_join(threads[i], NULL);
    }
    printf("sleeps interrupted %d\n", interrupted);
    return MPI_Finalize();
}
