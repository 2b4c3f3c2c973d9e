/* The fixed part of the programs from random_program.py. `result` is the same under every schedule, and
   `schedule` tells which thread did which work in which order. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Also in a plain run, libomp 14 fails an assertion in an undeferred untied task, and can crash when a team with
   tasks changes its size. */
#ifdef __clang__
#define UNTIED_IF(condition)
#define OTHER_TEAM(size)
#else
#define UNTIED_IF(condition) if (condition)
#define OTHER_TEAM(size) num_threads(size)
#endif

typedef unsigned long word;
enum { CELLS = 8, LEVELS = 4, THREADS = 8 };
word result, schedule, trail[LEVELS * THREADS], chains[256], guarded[4], order[4];
static omp_lock_t lock;
static omp_nest_lock_t nest_lock;

static word mix(word a, word b) {
    a = (a ^ b) * 0x9e3779b97f4a7c15UL + b;
    return a ^ a >> 29;
}

/* The kernel's id of a thread is not logged, so each replay gives way at other places. */
static void work(word value) {
    if (mix(value, syscall(SYS_gettid)) % 16 == 0) {
        syscall(SYS_sched_yield);
    }
    word* own =
        &trail[omp_get_ancestor_thread_num(1) + (omp_get_level() > 1 ? THREADS * omp_get_thread_num() : 0)];
    *own = mix(*own, value);
    __atomic_fetch_add(&result, mix(value, 1), __ATOMIC_RELAXED);
}

static void under_lock(int kind, word value) {
    guarded[kind] += value;
    order[kind] = mix(order[kind], value);
}

static void locked(int kind, word value) {
    if (kind == 0) {
#pragma omp critical
        under_lock(kind, value);
    } else if (kind == 1) {
#pragma omp critical(named)
        under_lock(kind, value);
    } else if (kind == 2) {
        if (!omp_test_lock(&lock)) {
            omp_set_lock(&lock);
        }
        under_lock(kind, value);
        omp_unset_lock(&lock);
    } else {
        omp_set_nest_lock(&nest_lock);
        under_lock(kind, value + omp_test_nest_lock(&nest_lock));
        omp_unset_nest_lock(&nest_lock);
        omp_unset_nest_lock(&nest_lock);
    }
}

static word exchange(word value) {
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_UNSIGNED_LONG, MPI_SUM, MPI_COMM_WORLD);
    return value;
}

static word mix_all(word sum, const word* values, int count) {
    for (int i = 0; i < count; ++i) {
        sum = mix(sum, values[i]);
    }
    return sum;
}

static void regions(word x);

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    omp_init_lock(&lock);
    omp_init_nest_lock(&nest_lock);
    for (int step = 0; step < 2; ++step) {
        regions(exchange(result));
    }
    schedule = mix_all(mix_all(0, order, 4), trail, LEVELS * THREADS);
    printf("result %lx\nschedule %lx\n", mix_all(mix_all(result, guarded, 4), chains, 256), schedule);
    return MPI_Finalize();
}
