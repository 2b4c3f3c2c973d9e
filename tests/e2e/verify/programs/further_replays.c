/* further_replays WORD...: each replay has other hashes, so that `stopline verify` needs further ones.
     many    keeps more heap blocks than can have hashes
     zero    relies on a new heap block being zero
     unset   keeps a block with random bytes that it has not set
     random  stores a random number in a variable */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

enum { BLOCKS = 70000, WORDS = 20, FRESH_BYTES = 120000 };

struct node {
    struct node* next;
    long values[7];
};

struct node* list;
long* unset;
long total;

long chance(void);

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int word = 1; word < argc; ++word) {
        if (strcmp(argv[word], "many") == 0) {
            for (int i = 0; i < BLOCKS; ++i) {
                struct node* node = calloc(1, sizeof *node);
                node->next = list;
                list = node;
            }
        } else if (strcmp(argv[word], "zero") == 0) {
            char* fresh = malloc(FRESH_BYTES);
            if (fresh[FRESH_BYTES - 1] != 0) { /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */
                abort();
            }
            free(fresh);
        } else if (strcmp(argv[word], "unset") == 0) {
            long* earlier = malloc(WORDS * sizeof *earlier);
            for (int i = 0; i < WORDS; ++i) {
                earlier[i] = chance();
            }
            free(earlier);
            unset = malloc(WORDS * sizeof *unset);
        } else if (strcmp(argv[word], "random") == 0) {
            total = chance();
        }
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
