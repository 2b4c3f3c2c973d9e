/* Usage: yama COMMAND... Imitates kernel.yama.ptrace_scope=1 for the command: a process may attach to its own
 * descendants, and to a process that has named it or one of its ancestors in PR_SET_PTRACER. The rule also covers
 * process_vm_readv and process_vm_writev, but not /proc/PID/mem. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { MOST_PIDS = 1 << 22, ANY = -1 };
static int tracers[MOST_PIDS];

static int field(int pid, const char* format) {
    char line[256];
    int value = 0;
    snprintf(line, sizeof line, "/proc/%d/status", pid);
    FILE* file = fopen(line, "r");
    while (file != NULL && fgets(line, sizeof line, file) != NULL && sscanf(line, format, &value) != 1) {
    }
    if (file != NULL) {
        fclose(file);
    }
    return value;
}

static int descends(int pid, int ancestor) {
    while (pid > 0 && pid != ancestor) {
        pid = field(pid, "PPid: %d");
    }
    return pid > 0;
}

static void decide(const struct seccomp_notif* call, struct seccomp_notif_resp* answer) {
    const int caller = field(call->pid, "Tgid: %d");
    if (call->data.nr == SYS_prctl) {
        tracers[caller] = (int)call->data.args[1];
        return;
    }
    const int target = field((int)call->data.args[call->data.nr == SYS_ptrace ? 1 : 0], "Tgid: %d");
    if (target == 0 || descends(target, caller) || tracers[target] == ANY || descends(caller, tracers[target]) ||
        field(target, "TracerPid: %d") == caller) {
        answer->flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE;
    } else {
        answer->error = -EPERM;
    }
}

#define LOAD(member) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member))
#define IF(value, yes, no) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, yes, no)

int main(int argc, char** argv) {
    struct sock_filter code[] = {
        LOAD(nr), IF(SYS_process_vm_readv, 8, 0), IF(SYS_process_vm_writev, 7, 0), IF(SYS_prctl, 0, 2),
        LOAD(args[0]), IF(PR_SET_PTRACER, 4, 5),
        IF(SYS_ptrace, 0, 4), LOAD(args[0]), IF(PTRACE_ATTACH, 1, 0), IF(PTRACE_SEIZE, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF), BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const struct sock_fprog filter = {sizeof code / sizeof code[0], code};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    const int listener = (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
    if (argc < 2 || listener < 0) {
        perror("yama");
        return 2;
    }
    const pid_t child = fork();
    if (child == 0) {
        execvp(argv[1], argv + 1);
        _exit(127);
    }
    int status = 0;
    while (waitpid(child, &status, WNOHANG) == 0) {
        struct pollfd wait = {listener, POLLIN, 0};
        struct seccomp_notif call = {0};
        if (poll(&wait, 1, 20) > 0 && ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
            struct seccomp_notif_resp answer = {.id = call.id};
            decide(&call, &answer);
            ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &answer);
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}
