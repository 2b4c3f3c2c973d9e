// Overruns that leave no heap block. With the argument "lawful", it runs correct code that resembles them.
#include <mpi.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <string>

#define APART __attribute__((noipa))

// The compiler knows neither counts nor readers.
static volatile int cells = 200;
static volatile double sink;

struct Block {
    int level;
    double when[200]; /* member */
    double scale;
    double next[200];
    int id;
};
struct Packet {
    int count;
    double data[2];
};
double before[200];
double table[200]; /* table */
double after[200];

APART static void use(const double* values) {
    sink = values[0];
}

APART static void pack(double* buffer, int count) {
    for (int i = 0; i < count; ++i) {
        buffer[i] = i; /* pack */
    }
}

APART static void stages(Block* block, int last) {
    for (int s = 1; s <= last; ++s) {
        block->when[s] = 0.5 * s; /* stage */
    }
}

APART static void tabulate(int last) {
    for (int s = 1; s <= last; ++s) {
        table[s] = 0.5 * s; /* tabulate */
    }
}

APART static void differences(int first) {
    for (int i = first; i < cells; ++i) {
        sink = table[i - 1]; /* left */
    }
}

APART static void local(int last) {
    double weights[200]; /* weights */
    pack(weights, cells);
    for (int i = 0; i <= last; ++i) {
        sink = weights[i]; /* weigh */
    }
}

APART static void halos(int n, int ghosts) {
    double left[n], right[n]; /* halos */
    pack(left, n);
    pack(right, n + ghosts);
    use(left);
    sink = n;
}

APART static void swapped(int n) {
    double* from = before;
    double* to = table;
    for (int step = 0; step < n; ++step, std::swap(from, to)) {
        for (int i = 0; i < n; ++i) {
            to[i] = from[i] + table[i] + before[i];
        }
    }
}

APART static void joined(Block* block, int n) {
    for (int i = 0; i < 2 * n; ++i) {
        sink = i < n ? table[i] : after[i - n];
        sink = i < n ? after[i] : table[i - n];
        (i % 2 == 0 ? block->when[i / 2] : block->next[i / 2]) = i;
    }
}

APART static void fromOne(double* shifted, const double* end, int n) {
    for (int i = 1; i <= n; ++i) {
        shifted[i] = end[-i];
    }
}

APART static void records(Block* blocks, Packet* packet, int n) {
    for (int b = 0; b < n; ++b) {
        blocks[b].scale = blocks[b].when[b] + blocks->next[b];
        packet->data[b] = b;
    }
    std::memset(&blocks->when[0], 0, sizeof(double) * (n + 1));
}

APART static void scopes(int n, int depth) {
    if (depth % 2 == 0) {
        double small[200];
        pack(small, n);
    } else {
        double large[400];
        pack(large, 2 * n);
    }
    if (depth > 0) {
        scopes(n, depth - 1);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int beyond = argc > 1 && std::string(argv[1]) == "lawful" ? 0 : 1;
    auto* blocks = static_cast<Block*>(std::calloc(cells, sizeof(Block)));
    auto* packet = static_cast<Packet*>(std::calloc(cells, sizeof(Packet)));
    swapped(cells);
    joined(blocks, cells);
    for (double* array : {before, table, after}) {
        fromOne(array - 1, array + cells, cells);
    }
    records(blocks, packet, cells);
    scopes(cells, 3);

    stages(blocks, cells - 1 + beyond);
    tabulate(cells - 1 + beyond);
    differences(1 - beyond);
    local(cells - 1 + beyond);
    halos(cells, 4 * beyond);
    MPI_Finalize(); /* end */
    std::free(blocks);
    std::free(packet);
}
