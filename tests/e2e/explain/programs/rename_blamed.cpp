// A renamed local on the chain is blamed for a fault in another function.
#include <algorithm>
#include <cstdio>
#include <mpi.h>
#include <vector>

static long distinct(const long* ids, long n) {
    std::vector<long> seen(ids, ids + n);
    seen.erase(std::unique(seen.begin(), seen.end()), seen.end());
    long count = seen.size();
    return count;
}

static long above(const long* ids, long n, long limit) {
    long kept = 0;
    limit = limit / 2;
    for (long i = 0; i < n; i++)
        if (ids[i] > limit)
            kept++;
    return kept;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const long ids[] = {9, 9, 8, 7, 7, 2, 1};
    long n = above(ids, 7, 6);
    long result = distinct(ids, n);
    MPI_Bcast(&result, 1, MPI_LONG, 0, MPI_COMM_WORLD);
    std::printf("%ld\n", result);
    MPI_Finalize();
}
