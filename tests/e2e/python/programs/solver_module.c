/* A library that late_load.py loads from a folder of installed packages. */
int scale(int value) {
    return 3 * value; /* SCALE */
}

int crash(const int* pointer) {
    return *pointer; /* CRASH */
}
