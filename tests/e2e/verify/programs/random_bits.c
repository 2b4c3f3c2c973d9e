/* The processor's random numbers, which no log has. */
long chance(void) {
    unsigned long value = 0;
    unsigned char ready = 0;
    while (!ready) { /* NOLINT(bugprone-infinite-loop) */
        __asm__ volatile("rdrand %0; setc %1" : "=r"(value), "=qm"(ready));
    }
    return (long)(value >> 12) + 2;
}
