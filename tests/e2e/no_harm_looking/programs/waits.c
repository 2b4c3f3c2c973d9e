/* Rank 0 polls for a message that never comes, and rank 1 waits for rank 0. The first argument names what else ends the
   loop, and the second one after how many seconds. A child process provides the events from outside. */
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/times.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t flag;
static unsigned seconds;
static int naps;
static pthread_mutex_t held = PTHREAD_MUTEX_INITIALIZER;

static void poll_once(void) {
    int arrived;
    MPI_Iprobe(1, 9, MPI_COMM_WORLD, &arrived, MPI_STATUS_IGNORE);
}

static void on_alarm(int number) {
    flag = number;
}

static void *set_flag(void *unused) {
    sleep(seconds);
    flag = 1;
    return unused;
}

static void on_timer(union sigval unused) {
    (void)unused;
    flag = 1;
}

static void *rest(void *unused) {
    pthread_mutex_lock(&held);
    return unused;
}

static void send_later(int socket) {
    if (fork() == 0) {
        sleep(seconds);
        FILE *file = fopen("ready", "a");
        _exit(file == NULL || fputs("x", file) < 0 || fclose(file) != 0 || write(socket, "x", 1) != 1);
    }
}

static void await(const char *exit) {
    int ends[2];
    char byte;
    pthread_t thread;
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    if (strcmp(exit, "file") == 0) {
        for (send_later(ends[1]); access("ready", F_OK) != 0; usleep(20000)) poll_once();
    } else if (strcmp(exit, "stream") == 0) {
        FILE *file = fopen("ready", "w+");
        for (send_later(ends[1]); fgetc(file) == EOF; clearerr(file)) poll_once();
        fclose(file);
    } else if (strcmp(exit, "socket") == 0) {
        for (send_later(ends[1]); recv(ends[0], &byte, 1, MSG_DONTWAIT) != 1;) poll_once();
    } else if (strcmp(exit, "clock") == 0) {
        for (const double end = MPI_Wtime() + seconds; MPI_Wtime() < end;) poll_once();
    } else if (strcmp(exit, "times") == 0) {
        struct tms used;
        for (const clock_t end = times(&used) + seconds * sysconf(_SC_CLK_TCK); times(&used) < end;) poll_once();
    } else if (strcmp(exit, "shared") == 0) {
        volatile int *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        if (fork() == 0) {
            sleep(seconds);
            *shared = 1;
            _exit(0);
        }
        while (!*shared) poll_once();
    } else if (strcmp(exit, "counter") == 0) {
        for (unsigned nap = 0; nap < 2 * seconds; nap++, usleep(500000)) poll_once();
    } else if (strcmp(exit, "static") == 0) {
        for (; naps < 2 * (int)seconds; naps++, usleep(500000)) poll_once();
    } else {
        if (strcmp(exit, "thread") == 0) {
            pthread_create(&thread, NULL, set_flag, NULL);
        } else if (strcmp(exit, "signal") == 0) {
            signal(SIGALRM, on_alarm);
            alarm(seconds);
        } else if (strcmp(exit, "timer") == 0) {
            timer_t timer;
            struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = on_timer};
            timer_create(CLOCK_MONOTONIC, &event, &timer);
            timer_settime(timer, 0, &(struct itimerspec){.it_value = {seconds, 0}}, NULL);
        } else if (strcmp(exit, "idle_thread") == 0) {
            pthread_mutex_lock(&held);
            pthread_create(&thread, NULL, rest, NULL);
        }
        while (!flag) poll_once();
    }
}

int main(int argc, char **argv) {
    int rank, provided, go = 1;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    seconds = (unsigned)strtoul(argv[2], NULL, 10);
    if (rank == 0) {
        await(argv[1]);
        MPI_Send(&go, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
        puts("finished");
    } else {
        MPI_Recv(&go, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    MPI_Finalize();
    return 0;
}
