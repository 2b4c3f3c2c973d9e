/* Stale pointers lead to other nodes of a list in each run, and by a shorter way than the list's head does. */
#include <mpi.h>
#include <stdlib.h>

enum { NODES = 60, STALE = 300 };
struct Node {
    long number;
    struct Node* next;
} *head, *stale[STALE];

long chance(void);

static struct Node* some_node(void) {
    struct Node* node = head;
    for (unsigned long steps = (unsigned long)chance() % NODES; steps > 0; --steps) {
        node = node->next;
    }
    return node;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (long number = 0; number < NODES; ++number) {
        struct Node* node = calloc(1, sizeof *node);
        *node = (struct Node){number, head};
        head = node;
    }
    for (int i = 0; i < STALE; ++i) {
        stale[i] = some_node();
    }
    return MPI_Finalize();
}
