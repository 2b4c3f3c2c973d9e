/* The library of a Python package. It has an idle thread, and a table that no replay repeats. */
#include <pthread.h>
#include <unistd.h>

long chance(void);
long table[4];

static void* idle(void* unused) {
    pause();
    return unused;
}

long compile(void) {
    pthread_t worker;
    pthread_create(&worker, NULL, idle, NULL);
    return table[1] = chance();
}
