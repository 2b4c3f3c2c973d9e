/* Its constructor runs before that of the preloaded library, and takes three seconds. */
#include <unistd.h>

__attribute__((constructor)) static void start_slowly(void) {
    for (int i = 0; i < 300; ++i) {
        usleep(10000);
    }
}
