/* The library of large_main.c. */
int triple(int value) {
    return 3 * value; /* TRIPLE */
}
