/* Variables of many types for compare_stubs.py. It is compiled as C and as C++. */
#include <math.h>
#include <stdlib.h>
#ifdef __cplusplus
#include <vector>
static std::vector<double> list{1.5, -2, 0, 7};
#endif

enum colour { RED, GREEN, BLUE };
struct cell {
    signed char small;
    unsigned short port;
    float weight;
    enum colour colour;
    struct cell* next;
    double history[3];
};
static const double reals[] = {0, -0.0, 1, -2.5, 0.1, 1e300, 1e-310, NAN, INFINITY, 16777217};
static const long integers[] = {
    0, 1, -1, 2, 7, -128, 255, 2147483647, -2147483648, 4294967296, -9223372036854775807 - 1};
int grid[4][3];
unsigned long seen;
volatile double sink;

__attribute__((noinline)) static void use(double value) {
    sink = value;
}

static inline double scaled(double x, int k) {
    use(x * k); /* SITE */
    return x + k;
}

__attribute__((noinline)) static void visit(struct cell* cell, int k, unsigned u, long big, double x,
                                            float f) {
    double sum = x * 2; /* SITE */
    for (int i = 0; i < 3; i++) {
        sum += cell->history[i] * f; /* SITE */
        grid[u % 4][i] ^= k;         /* SITE */
        switch ((u + i) % 6) { /* NOLINT(bugprone-switch-missing-default-case) */
        case 0:
            seen++; /* SITE */
            __attribute__((fallthrough));
        case 1:
            use(sum); /* SITE */
            break;
        case 2:
            seen += big;
            break;
        case 3:
            sum = scaled(sum, k);
            break;
        case 4:
            seen ^= u;
            break;
        }
    }
    if (k > 3) { /* SITE */
        use(sum + big + f + x + u + k + cell->port);
    }
}

int main(void) {
    static struct cell cells[2];
    for (int round = 0; round < 1000; round++) {
        struct cell* cell = &cells[round % 2];
        cell->small = (signed char)integers[rand() % 11];
        cell->port = (unsigned short)integers[rand() % 11];
        cell->weight = (float)reals[rand() % 10];
        cell->colour = (enum colour)(rand() % 3);
        cell->next = rand() % 4 ? cells : NULL;
        cell->history[round % 3] = reals[rand() % 10];
        visit(cell, (int)integers[rand() % 11], (unsigned)integers[rand() % 11], integers[rand() % 11],
              reals[rand() % 10], (float)reals[rand() % 10]);
    }
}
