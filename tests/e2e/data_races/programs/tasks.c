#include "fix.h"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>

int input, output, deep, result, cells[64], partial[64], own;
#pragma omp threadprivate(own)

static void forgets_dependence(void) {
#pragma omp task depend(out : input)
    input = 1; /* produce */
#pragma omp task FIX(depend(in : input))
    output = input; /* consume */
#pragma omp taskwait
}

static void forgets_grandchild(void) {
    FIX(_Pragma("omp taskgroup"))
#pragma omp task
    {
#pragma omp task
        deep = 2; /* grandchild */
    }
#pragma omp taskwait
    result = deep; /* parent */
}

/* The rest is correct in both forms. */

static int fibonacci(int n) {
    int a = n, b = 0;
    if (n > 1) {
#pragma omp task shared(a) final(n < 4)
        a = fibonacci(n - 1);
#pragma omp task shared(b) if (n > 5)
        b = fibonacci(n - 2);
#pragma omp taskwait
    }
    return a + b;
}

static void uses_clauses(void) {
    int sum = 0, list[4] = {0};
#pragma omp taskloop grainsize(8)
    for (int i = 0; i < 64; i++)
        cells[i] = i;
    for (int i = 0; i < 8; i++) {
        list[i % 4] = cells[i];
#pragma omp task firstprivate(list) shared(sum) depend(mutexinoutset : sum)
        sum += ++list[0];
#pragma omp task
        partial[omp_get_thread_num()]++;
#pragma omp task
        own++;
#pragma omp task untied
        cells[i] = 0;
    }
#pragma omp task if (0) depend(in : sum)
    {}
    printf("%d\n", sum);
#pragma omp taskwait
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel
#pragma omp single
    {
        forgets_dependence();
        forgets_grandchild();
        printf("%d\n", fibonacci(9));
        uses_clauses();
    }
    MPI_Finalize();
}
