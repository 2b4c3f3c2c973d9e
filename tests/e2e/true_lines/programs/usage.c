/* The last test calls a function that never returns, and the compiler puts the other such calls behind it. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct settings { int threads, small; const char* file; };

void usage(void) {
    puts("usage: app [-t THREADS] [-i FILE] [-s]");
    exit(1);
}

void read_words(int count, char** words, struct settings* chosen) {
    chosen->threads = 1;
    for (int i = 1; i < count; i++) {
        if (strcmp(words[i], "-t") == 0) {
            if (++i < count)
                chosen->threads = atoi(words[i]);
            else
                usage();
        } else if (strcmp(words[i], "-i") == 0) {
            if (++i < count)
                chosen->file = strdup(words[i]); /* FILE_NAME */
            else
                usage();
        } else
            usage();
    }
    if (chosen->threads < 1)
        usage();
}

int main(int argc, char** argv) {
    struct settings chosen = {0};
    MPI_Init(&argc, &argv);
    void (*volatile read)(int, char**, struct settings*) = read_words;
    read(argc, argv, &chosen);
    return MPI_Finalize();
}
