/* The library of a Python package. It has an idle thread, and a table that no replay repeats. */
#include <pthread.h>
#include <semaphore.h>
#include <unistd.h>

long chance(void);
long table[4];
static sem_t started;

static void* idle(void* unused) {
    sem_post(&started);
    pause();
    return unused;
}

long compile(void) {
    pthread_t worker;
    sem_init(&started, 0, 0);
    pthread_create(&worker, NULL, idle, NULL);
    sem_wait(&started);
    usleep(200000); /* the worker must be idle before the script stops */
    return table[1] = chance();
}
