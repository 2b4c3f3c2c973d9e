double weight(int step) {
    const double half = step * 0.5; /* HALF */
    return half;
}
