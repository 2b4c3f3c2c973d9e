// Prints results that the clauses of tasks guarantee under any schedule.
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <mpi.h>
#include <random>
#include <sched.h>

// NOLINTBEGIN(readability-identifier-naming): the linter lacks omp.h
extern "C" {
int omp_get_max_threads();
int omp_in_final();
void omp_set_max_active_levels(int);
void omp_set_num_threads(int);
}
#ifdef __clang__
using omp_depend_t = void*;
#else
struct omp_depend_t {
    void* words[2];
};
#endif
// NOLINTEND(readability-identifier-naming)

#ifndef UNTIED
#define UNTIED untied
#endif

static std::atomic<int> objects;

struct Counted {
    Counted() { ++objects; }
    Counted(const Counted& other) : value(other.value) { ++objects; }
    ~Counted() { --objects; }
    const Counted* self = this;
    int value = 7;
};

/// There are enough tasks to fill the queues.
static int wrongCellsOfRandomGraph(unsigned seed, unsigned size) {
    static unsigned cells[512], expected[512];
    std::minstd_rand random(seed);
    for (int i = 0; i < 3000; ++i) {
        const unsigned a = random() % size, b = random() % size, to = random() % size, kind = random() % 200;
        expected[to] = expected[to] * 3 + expected[a] + 5 * expected[b] + 1;
#pragma omp task depend(in : cells[a], cells[b]) depend(inout : cells[to]) if (kind != 0)
        {
            const unsigned before = cells[to] * 3 + cells[a];
            if (kind < 4) {
                sched_yield();
            }
            cells[to] = before + 5 * cells[b] + 1;
        }
    }
#pragma omp taskwait
    int wrong = 0;
    for (unsigned i = 0; i < size; ++i) {
        wrong += cells[i] != expected[i];
    }
    return wrong;
}

/// With untied tasks, libomp 14 hangs or fails an assertion here, also in a plain run.
static int fibonacci(int n) {
    int a = n, b = 0;
    if (n > 1) {
#pragma omp task shared(a) final(n < 6) UNTIED
        {
#pragma omp taskyield
            a = fibonacci(n - 1);
        }
#pragma omp task shared(b) if (n % 3 != 0) UNTIED
        b = fibonacci(n - 2);
#pragma omp taskwait
    }
    return a + b;
}

static void otherDependences() {
    int value = 1;
    omp_depend_t object;
#pragma omp depobj(object) depend(inout : value)
    for (int i = 0; i < 20; ++i) {
#pragma omp task shared(value) depend(mutexinoutset : value)
        value += i;
    }
#pragma omp task shared(value) depend(depobj : object)
    value *= 2;
#pragma omp taskwait depend(in : value)
    std::printf("dependences %d\n", value);
}

static void loops(unsigned long long top) {
    std::atomic<long> sum{0};
    int last = 0;
    const Counted counted;
#pragma omp taskloop shared(sum) firstprivate(counted) lastprivate(last) num_tasks(7)
    for (int i = 4; i < 104; i += 3) {
        sum += counted.self == &counted ? i * counted.value : 0;
        last = i;
    }
#pragma omp taskloop shared(sum) grainsize(1) nogroup
    for (unsigned long long i = top - 1000; i < top; ++i) {
        ++sum;
    }
#pragma omp taskwait
    long product = 1;
#ifndef __clang__ // the tasks would not be logged
#pragma omp taskloop reduction(* : product)
#endif
    for (int i = 1; i <= 10; ++i) {
        product *= i;
    }
    std::printf("loops %ld %d %ld\n", sum.load(), last, product);
}

static void environments() {
    std::atomic<int> inherited{0}, nested{0};
    int large[100000];
    large[99999] = 1;
    omp_set_num_threads(2);
#pragma omp taskgroup
    for (int i = 0; i < 8; ++i) {
#pragma omp task default(shared) firstprivate(i) if (i != 3)
#pragma omp task default(shared) firstprivate(i, large) final(i % 2 == 0)
        {
            inherited += omp_get_max_threads() == 2 && omp_in_final() == (i % 2 == 0) ? large[99999] : 0;
            omp_set_num_threads(9);
#pragma omp parallel num_threads(2) if (i == 1)
#pragma omp task
            ++nested;
        }
    }
    std::printf("inherited %d, nested %d\n", inherited.load(), nested.load());
}

int main(int argc, char** argv) {
    int level, seen = 0;
    std::atomic<int> finished{0};
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    omp_set_max_active_levels(2);
#pragma omp parallel num_threads(5) reduction(+ : seen)
    {
#pragma omp single
        {
            std::printf("wrong %d\n", wrongCellsOfRandomGraph(1, 8) + wrongCellsOfRandomGraph(2, 512));
            std::printf("fibonacci %d\n", fibonacci(15));
            otherDependences();
            loops(UINT64_MAX - argc);
            environments();
        }
#pragma omp barrier
#pragma omp for schedule(dynamic)
        for (int i = 0; i < 10; ++i) {
            const Counted counted;
#pragma omp task
            finished += counted.value;
        }
        seen += finished;
    }
    std::printf("seen %d, objects %d\n", seen, objects.load());
    return MPI_Finalize();
}
