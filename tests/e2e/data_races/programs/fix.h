/* Each program has races, and -DFIXED adds their corrections. */
#ifdef FIXED
#define FIX(...) __VA_ARGS__
#define NOWAIT
#else
#define FIX(...)
#define NOWAIT nowait
#endif
