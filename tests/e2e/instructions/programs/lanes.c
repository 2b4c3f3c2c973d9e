// Masked accesses, gathers and scatters. With an argument, one selected lane is wrong.
#include <immintrin.h>
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>
#include <string.h>

double table[8];

__attribute__((noipa)) void store(double* to, int mask, double value) {
#ifdef __AVX512F__
    _mm512_mask_storeu_pd(to, mask, _mm512_set1_pd(value));
#else
    __m256i signs = _mm256_set_epi64x(-(mask >> 3 & 1), -(mask >> 2 & 1), -(mask >> 1 & 1), -(mask & 1));
    _mm256_maskstore_pd(to, signs, _mm256_set1_pd(value));
#endif
}

__attribute__((noipa)) void move(double* to, int last) {
    __m128i places = _mm_set_epi32(last, 2, 1, 0);
    __m256d values = _mm256_i32gather_pd(table, places, 8);
#ifdef __AVX512F__
    _mm256_i32scatter_pd(to, _mm_set_epi32(0, 1, 2, 3), values, 8);
#else
    _mm256_storeu_pd(to, _mm256_permute4x64_pd(values, 0x1b));
#endif
}

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    const char* fault = argc > 1 ? argv[1] : "";
    double *three = calloc(3, 8), *four = calloc(4, 8);
    table[7] = 7.5 + argc;
    three[1] = 2 * table[7]; // KEPT
    store(three, strcmp(fault, "mask") ? 5 : 13, 1.5);
#pragma omp parallel num_threads(2)
    store(four, omp_get_thread_num() ? 5 : 10 | (strcmp(fault, "race") ? 0 : 4), omp_get_thread_num());
    move(four, strcmp(fault, "index") ? 7 : 8);
    MPI_Barrier(MPI_COMM_WORLD); // END
    free(three), free(four);
    return MPI_Finalize();
}
