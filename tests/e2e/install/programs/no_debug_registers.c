/* Preloaded into gdb. Writes to the debug registers have no effect, and end with ERROR, which can be 0. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <linux/ptrace.h>
#include <stddef.h>
#include <sys/user.h>

#ifndef ERROR
#define ERROR 0
#endif

long ptrace(int request, int thread, size_t offset, void* data) {
    if (request == PTRACE_POKEUSR && offset >= offsetof(struct user, u_debugreg)) {
        errno = ERROR;
        return ERROR == 0 ? 0 : -1;
    }
    long (*next)(int, int, size_t, void*) = NULL;
    *(void**)&next = dlsym(RTLD_NEXT, "ptrace");
    return next(request, thread, offset, data);
}
