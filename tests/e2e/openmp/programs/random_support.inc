/* The fixed part of the programs from random_program.py. `result` is the same under every schedule, and
   `schedule` tells which thread did which work in which order. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../../live/programs/resident_memory.inc"

/* Also in a plain run, libomp 14 fails an assertion in an undeferred untied task, and can crash when a team
   with tasks changes its size. */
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
word rounding, tickets, latest, folded, seen, spun;
unsigned short narrow;
double inexact, exact;
static char spin_lock;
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

static word bits_of(double value) {
    return (union {
               double real;
               word bits;
           }){value}
        .bits;
}

/* A lost update shows in the result, and another order in `seen` or `inexact`. */
static void atomically(int kind, word value) {
    word old = 0;
    work(value);
    if (kind == 0) {
#pragma omp atomic capture
        old = tickets++;
    } else if (kind == 1) {
#pragma omp atomic
        inexact += 1.0 / (value % 1000 + 1);
#pragma omp atomic
        exact += value % 1000;
    } else if (kind == 2) {
        old = __atomic_exchange_n(&latest, value % 3, __ATOMIC_ACQ_REL);
    } else if (kind == 3) {
        old = __atomic_fetch_xor(&folded, value, __ATOMIC_RELAXED);
    } else if (kind == 4) {
        old = __atomic_fetch_sub(&narrow, value, __ATOMIC_RELAXED);
    } else {
        while (__atomic_test_and_set(&spin_lock, __ATOMIC_ACQUIRE)) {
            syscall(SYS_sched_yield);
        }
        old = spun++;
        __atomic_clear(&spin_lock, __ATOMIC_RELEASE);
    }
    __atomic_fetch_add(&seen, mix(old, value), __ATOMIC_RELAXED);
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
    schedule = mix_all(mix_all(rounding + seen + bits_of(inexact), order, 4), trail, LEVELS * THREADS);
    result += tickets + folded + narrow + spun + (word)exact;
    printf("result %lx\nschedule %lx\n", mix_all(mix_all(result, guarded, 4), chains, 256), schedule);
    if (argc > 1) {
        print_memory();
    }
    return MPI_Finalize();
}
