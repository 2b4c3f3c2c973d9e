/* Stands in for libibverbs.so.1 on a system with or without copy-on-fork. */
#include <stdlib.h>

enum { IBV_FORK_DISABLED, IBV_FORK_ENABLED, IBV_FORK_UNNEEDED };

int ibv_is_fork_initialized(void) {
    return getenv("COPY_ON_FORK") != NULL ? IBV_FORK_UNNEEDED : IBV_FORK_DISABLED;
}
