/* awkward MODE [ROUNDS [PLUGIN]]: busy loops in surroundings that a patch must not disturb. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fenv.h>
#include <mpi.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

static long rounds = 3000000;
static double zero = 0, one = 1;
static volatile long ticks;

static long add_up(long id, long count) {
    long sum = 0;
    for (long i = 0; i < count; i++) {
        const long* item = i == 2000000 ? (const long*)8 : &rounds;
        sum += i + (item == NULL); /* ADD */
    }
    return sum + id;
}

static void* work(void* id) {
    return (void*)add_up((long)id, rounds);
}

static void threads(void) {
    pthread_t team[4];
    for (long id = 0; id < 4; id++) {
        pthread_create(&team[id], NULL, work, (void*)id);
    }
    long total = 0;
    for (int id = 0; id < 4; id++) {
        void* sum;
        pthread_join(team[id], &sum);
        total += (long)sum;
    }
    printf("total %ld\n", total);
}

static void tick(int number) {
    ticks += number != 0;
}

static void state(void) {
    const struct itimerval often = {{0, 3000}, {0, 3000}}, never = {{0, 0}, {0, 0}};
    signal(SIGVTALRM, tick);
    setitimer(ITIMER_VIRTUAL, &often, NULL);
    feclearexcept(FE_ALL_EXCEPT);
    feenableexcept(FE_DIVBYZERO | FE_INVALID);
    fesetround(FE_UPWARD);
    errno = EDOM;
    const long sum = add_up(0, rounds);
    const int flags = fetestexcept(FE_ALL_EXCEPT), error = errno;
    const volatile double third = one / 3 + zero;
    setitimer(ITIMER_VIRTUAL, &never, NULL);
    printf("sum %ld flags %d errno %d third %a\n", sum, flags, error, third);
}

static void children(void) {
    add_up(0, rounds);
    int status = -1;
    if (fork() == 0) {
        _exit(add_up(1, 1000) == 499501 ? 7 : 1);
    }
    wait(&status);
    printf("child %d\n", status);
    add_up(2, rounds);
}

static void reload(const char* path) {
    for (int load = 0; load < 3; load++) {
        void* library = dlopen(path, RTLD_NOW);
        long (*count_up)(long, int);
        *(void**)&count_up = dlsym(library, "count_up");
        printf("plugin %ld\n", count_up(rounds, load));
        dlclose(library);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    rounds = argc > 2 ? atol(argv[2]) : rounds;
    if (strcmp(argv[1], "threads") == 0) {
        threads();
    } else if (strcmp(argv[1], "held") == 0) {
        puts("held");
        fflush(stdout);
        while (ticks == 0) { /* until a debugger sets it */
            usleep(10000);
        }
        threads();
    } else if (strcmp(argv[1], "state") == 0) {
        state();
    } else if (strcmp(argv[1], "children") == 0) {
        children();
    } else if (strcmp(argv[1], "reload") == 0) {
        reload(argv[3]);
    } else {
        printf("sum %ld\n", add_up(0, rounds));
    }
    MPI_Finalize(); /* END */
}
