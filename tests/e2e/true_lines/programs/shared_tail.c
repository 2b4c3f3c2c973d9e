/* GCC gives both inlined functions one conversion, with the mark of the second one's return. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static int upward(float z, float dz) {
    int cell = (int)(z / dz);
    return cell;
}

static int downward(float z, float dz) {
    int cell = ceil(z / dz);
    return cell; /* DOWN */
}

static void usage(void) {
    puts("no threads");
    exit(1);
}

__attribute__((noinline)) int threads_of(int count, char** words) {
    int threads = 1;
    for (int i = 1; i < count; i++) {
        if (words[i][0] == '-') {
            if (++i < count)
                threads = atoi(words[i]); /* READ */
            else
                usage();
        } else
            usage();
    }
    if (threads < 1)
        usage();
    return threads;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    volatile float dz = (float)threads_of(argc, argv);
    for (int i = 0; i < 6; i++) {
        volatile float z = (float)i + 0.5F;
        volatile int rises = i % 2;
        const float height = z, width = dz;
        printf("%d\n", rises ? upward(height, width) : downward(height, width));
    }
    return MPI_Finalize();
}
