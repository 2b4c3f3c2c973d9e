/* Timers, waits and signals that a pause must not disturb. A watchdog ends the job with code 7.
     mb       private memory of each rank       guarded  the only rank with a watchdog, and without that memory
     watchdog see enum Watchdog                 seconds  its patience (1)
     profiler 1: timers sample the program at 100 Hz
     takes    a thread takes SIGUSR1 by 1: sigwait, 2: sigwaitinfo, 3: read from a signalfd, 4: poll and then read.
              The main thread then creates `warned`
     guard    1: a thread waits in sem_timedwait, while the main one handles a signal
     nan      step in which rank 0 passes a NaN to a reduction */
#define _GNU_SOURCE
#include "common.inc"
#include <math.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <time.h>

enum Watchdog { NONE, ALARM, ITIMER, POSIX, TIMERFD, SLEEP, CONDITION, POLL };
static enum Watchdog watchdog;
static long seconds;
static timer_t timer;
static int timerFile;
static atomic_long progress, warned;
static atomic_int over;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t stepped = PTHREAD_COND_INITIALIZER;
static sem_t finished;
static sigset_t wanted;
char* field;

static void bark(int number) {
    (void)number;
    (void)!write(2, "watchdog: no progress\n", 22);
    _exit(7);
}

static void note(int number) {
    (void)number;
}

static void* watch(void* unused) {
    for (long seen = -1, expiries; !over; seen = progress) {
        struct timespec limit;
        if (watchdog == TIMERFD && read(timerFile, &expiries, sizeof expiries) > 0) {
            bark(0);
        } else if (watchdog == SLEEP) {
            sleep(seconds);
        } else if (watchdog == POLL) {
            poll(NULL, 0, (int)seconds * 1000);
        } else if (watchdog == CONDITION) {
            clock_gettime(CLOCK_REALTIME, &limit);
            limit.tv_sec += seconds;
            pthread_mutex_lock(&mutex);
            const int error = pthread_cond_timedwait(&stepped, &mutex, &limit);
            pthread_mutex_unlock(&mutex);
            if (error == 0) {
                continue;
            }
        }
        if (!over && (watchdog == CONDITION || progress == seen)) {
            bark(0);
        }
    }
    return unused;
}

static void restartWatchdog(long length) {
    const struct itimerval interval = {.it_value = {length, 0}};
    const struct itimerspec setting = {.it_value = {length, 0}};
    ++progress;
    if (watchdog == ALARM) {
        alarm(length);
    } else if (watchdog == ITIMER) {
        setitimer(ITIMER_REAL, &interval, NULL);
    } else if (watchdog == POSIX) {
        timer_settime(timer, 0, &setting, NULL);
    } else if (watchdog == TIMERFD) {
        timerfd_settime(timerFile, 0, &setting, NULL);
    } else if (watchdog == CONDITION) {
        pthread_cond_signal(&stepped);
    }
}

static void startProfiler(void) {
    const struct itimerval interval = {{0, 10000}, {0, 10000}};
    const struct itimerspec setting = {{0, 10000000}, {0, 10000000}};
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGRTMIN + 3};
    signal(SIGPROF, note);
    signal(SIGALRM, note);
    signal(event.sigev_signo, note);
    setitimer(ITIMER_PROF, &interval, NULL);
    setitimer(ITIMER_REAL, &interval, NULL);
    timer_create(CLOCK_MONOTONIC, &event, &timer);
    timer_settime(timer, 0, &setting, NULL);
}

static void* takeSignal(void* unused) {
    struct signalfd_siginfo record;
    struct pollfd source = {.fd = signalfd(-1, &wanted, 0), .events = POLLIN};
    int number = 0;
    if (option("takes", 0) == 1) {
        sigwait(&wanted, &number);
    } else if (option("takes", 0) == 2) {
        sigwaitinfo(&wanted, NULL);
    } else if (option("takes", 0) == 3 || poll(&source, 1, -1) == 1) {
        (void)!read(source.fd, &record, sizeof record);
    }
    warned = 1;
    return unused;
}

static void* guard(void* unused) {
    sigset_t all;
    struct timespec limit;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, NULL);
    clock_gettime(CLOCK_REALTIME, &limit);
    limit.tv_sec += 3600;
    if (sem_timedwait(&finished, &limit) != 0) {
        perror("guard");
        _exit(3);
    }
    return unused;
}

int main(int argc, char** argv) {
    pthread_t thread = 0;
    words = argv;
    sigaddset(&wanted, SIGUSR1);
    sigprocmask(option("takes", 0) ? SIG_BLOCK : SIG_UNBLOCK, &wanted, NULL);
    start(&argc, &argv);
    field = filled(rank == option("guarded", -1) ? 0 : option("mb", 0));
    watchdog = rank == option("guarded", rank) ? option("watchdog", NONE) : NONE;
    seconds = option("seconds", 1);
    signal(SIGALRM, bark);
    signal(SIGUSR1, note);
    sem_init(&finished, 0, 0);
    timerFile = timerfd_create(CLOCK_MONOTONIC, 0);
    timer_create(CLOCK_MONOTONIC, NULL, &timer);
    MPI_Barrier(MPI_COMM_WORLD);
    restartWatchdog(seconds);
    if (watchdog >= TIMERFD) {
        pthread_create(&thread, NULL, watch, NULL);
    } else if (option("takes", 0)) {
        pthread_create(&thread, NULL, takeSignal, NULL);
    } else if (option("guard", 0)) {
        pthread_create(&thread, NULL, guard, NULL);
    } else if (option("profiler", 0)) {
        startProfiler();
    }
    announce();
    long step = 0;
    for (; goesOn(step); ++step) {
        double value = rank == 0 && step == option("nan", -1) ? NAN : 1;
        restartWatchdog(seconds);
        MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (step == 10 && option("guard", 0)) {
            raise(SIGUSR1);
        }
        if (atomic_exchange(&warned, 0)) {
            fclose(fopen("warned", "w"));
        }
        usleep(20000);
    }
    over = 1;
    restartWatchdog(0);
    if (option("guard", 0)) {
        sem_post(&finished);
        pthread_join(thread, NULL);
    }
    printf("done after %ld steps\n", step); /* LATE */
    return MPI_Finalize();
}
