/* A number that differs in each replay: the kernel's id of the process is not logged. */
#include <sys/syscall.h>
#include <unistd.h>

static inline unsigned chance(void) {
    static __thread unsigned state;
    unsigned own = ++state * 2654435761U ^ (unsigned)syscall(SYS_getpid) * 40503U ^
                   (unsigned)syscall(SYS_gettid) * 9176U;
    own *= 2246822519U;
    return own ^ own >> 15;
}
