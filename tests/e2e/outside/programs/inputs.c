/* Usage: inputs KIND... In each step, rank 0 takes these kinds of input from the outside. `digest` sums up
 * everything that it has seen, and `block` shows the state of its heap. */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <grp.h>
#include <ifaddrs.h>
#include <mpi.h>
#include <netdb.h>
#include <poll.h>
#include <pwd.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { STEPS = 8 };
unsigned long digest;
unsigned long block;
int step;
int setting;

static void see(long value) { digest = digest * 1000003 + value; }

static void see_text(const char *text) {
    for (; text != NULL && *text != '\0'; ++text) see(*text);
}

static void see_stream(FILE *stream) {
    char line[200];
    while (fgets(line, sizeof line, stream) != NULL) see_text(line);
}

static void edited(void) {
    FILE *file = fopen("in.txt", "r");
    see(fscanf(file, "%d", &setting)); /* READ */
    see(setting);
    fclose(file);
}

static void log_file(void) {
    static FILE *file;
    if (file == NULL) file = fopen("run.log", "w+");
    fprintf(file, "step %d\n", step);
    see(ftell(file));
    rewind(file);
    see_stream(file);
}

static void scratch(void) {
    char name[] = "scratchXXXXXX", head[4] = "", tail[40] = "";
    int fd = mkstemp(name);
    dprintf(fd, "step %d of %s", step, name);
    see(lseek(fd, 0, SEEK_CUR));
    see(rename(name, "restart"));
    const struct iovec parts[] = {{head, sizeof head - 1}, {tail, sizeof tail - 1}};
    see(preadv(fd, parts, 2, 0));
    see_text(tail);
    char *mapped = mmap(NULL, 100, PROT_READ, MAP_SHARED, fd, 0);
    see_text(mapped);
    munmap(mapped, 100);
    FILE *copy = fdopen(dup(fd), "r+");
    rewind(copy);
    see_stream(copy);
    see_stream(freopen("restart", "r", copy));
    fclose(copy);
    close(fd);
    see(unlink("restart"));
    see(fopen("restart", "r") == NULL ? errno : 0);
    FILE *unnamed = tmpfile();
    fputs(name, unnamed);
    rewind(unnamed);
    see_stream(unnamed);
    fclose(unnamed);
}

static void mappings(void) {
    static char *input;
    static long *total;
    if (step == 0) {
        const int in = open("in.txt", O_RDONLY), out = open("total", O_RDWR | O_CREAT, 0666);
        see(ftruncate(out, sizeof *total));
        input = mmap(NULL, 1, PROT_READ, MAP_PRIVATE, in, 0);
        total = mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED, out, 0);
        close(in);
        close(out);
    }
    see(*input); /* NOLINT(clang-analyzer-core.NullDereference) */
    see(*total += step);
}

static void redirected(void) {
    if (step == 0) see(freopen("output.txt", "w", stdout) != NULL);
    printf("step %d\n", step);
    see(ftell(stdout));
    if (step == STEPS - 1) fprintf(stderr, "digest %lu\n", digest);
}

static void raw_socket(void) {
    close((int)syscall(SYS_socket, AF_UNIX, SOCK_STREAM, 0));
    see(step);
}

static void raw_mkdir(void) { see(syscall(SYS_mkdirat, AT_FDCWD, "made", 0700)); }

static void raw_creation(void) { close((int)syscall(SYS_openat, AT_FDCWD, "made.txt", O_WRONLY | O_CREAT, 0600)); }

static void file_key(void) { see(ftok("in.txt", 1)); }

static void message_queue(void) { see(msgctl(-1, IPC_STAT, NULL)); }

static void settings(void) {
    char name[L_tmpnam], pattern[] = "name-XXXXXX";
    struct itimerval timer = {{0, 0}, {1000, 0}};
    struct rlimit core;
    see(getpgrp());
    see(nice(1));
    see(getpriority(PRIO_PROCESS, 0));
    see(setitimer(ITIMER_VIRTUAL, &timer, &timer));
    see(timer.it_value.tv_sec);
    see(getitimer(ITIMER_VIRTUAL, &timer));
    see(timer.it_value.tv_sec);
    see(getrlimit(RLIMIT_CORE, &core));
    see((long)(core.rlim_cur + core.rlim_max));
    core.rlim_cur = core.rlim_max < 4096 ? core.rlim_max : 4096;
    see(setrlimit(RLIMIT_CORE, &core));
    see_text(tmpnam(name));
    see_text(mktemp(pattern));
    see(mkfifo("queue", 0600));
}

static void full_disk(void) {
    FILE *file = fopen("/dev/full", "w");
    fputs("lost", file);
    see(fflush(file));
    see(errno);
    see(ferror(file));
    fclose(file);
}

static void directories(void) {
    char name[20];
    struct stat status;
    glob_t matches;
    sprintf(name, "time%d", step);
    see(mkdir(name, 0777));
    see(stat(name, &status));
    see(status.st_mtim.tv_nsec);
    char *whole = realpath(name, NULL);
    see_text(whole);
    free(whole);
    see(chdir(name));
    see_text(whole = get_current_dir_name());
    free(whole);
    see(chdir(".."));
    sprintf(name, "time%d", step - 2);
    see(access(name, F_OK));
    see(rmdir(name));
    DIR *here = opendir(".");
    for (struct dirent *entry; (entry = readdir(here)) != NULL;) see_text(entry->d_name);
    closedir(here);
    glob("time*", 0, NULL, &matches);
    see_text(matches.gl_pathv[0]);
    globfree(&matches);
}

static int see_entry(const char *path, const struct stat *status, int type) {
    see_text(path);
    return status == NULL && type == FTW_F;
}

static void tree_walk(void) { ftw(".", see_entry, 4); }

static void standard_input(void) { see(getchar()); }

static void children(void) {
    int ends[2], status;
    char text[40] = "";
    see(system("echo ran >> commands.txt; exit 3"));
    FILE *clock = popen("date +%N; exit 4", "r");
    see_stream(clock);
    see(pclose(clock));
    see(pipe(ends));
    const pid_t child = step % 2 ? fork() : vfork(); /* NOLINT(clang-analyzer-unix.Vfork) */
    if (child == 0) {
        dup2(ends[1], STDOUT_FILENO);
        close(ends[0]);
        execlp("date", "date", "+%N", NULL);
        _exit(1);
    }
    struct pollfd ready = {ends[0], POLLIN, 0};
    see(poll(&ready, 1, -1));
    see(ready.revents);
    see(read(ends[0], text, sizeof text - 1));
    see_text(text);
    see(waitpid(child, &status, 0));
    see(status);
    close(ends[0]);
    close(ends[1]);
}

static void sockets(void) {
    int ends[2], got = 0;
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    see(send(ends[0], &step, sizeof step, 0));
    see(recv(ends[1], &got, sizeof got, 0));
    see(got);
    close(ends[0]);
    close(ends[1]);
}

static void lookups(void) {
    char buffer[2000];
    struct passwd entry, *found;
    struct addrinfo *addresses;
    struct ifaddrs *interfaces;
    struct rusage usage;
    see_text(getpwuid(getuid())->pw_name);
    see_text(getgrgid(getgid())->gr_name);
    see(getpwnam_r("root", &entry, buffer, sizeof buffer, &found));
    see_text(found->pw_dir);
    see(getpwnam("no such user") == NULL);
    see_text(getlogin());
    see(gethostname(buffer, sizeof buffer));
    see_text(buffer);
    see(gethostbyname("127.0.0.1")->h_addr_list[0][0]);
    see(getaddrinfo("127.0.0.1", "80", NULL, &addresses));
    for (struct addrinfo *one = addresses; one != NULL; one = one->ai_next) see(one->ai_addr->sa_data[1]);
    freeaddrinfo(addresses);
    see(getifaddrs(&interfaces));
    see_text(interfaces->ifa_name);
    freeifaddrs(interfaces);
    getrusage(RUSAGE_SELF, &usage);
    see(usage.ru_minflt);
    struct timespec now;
    double load;
    timespec_get(&now, TIME_UTC);
    see(now.tv_nsec);
    see(getloadavg(&load, 1) + (long)(100 * load));
    see(sysconf(_SC_AVPHYS_PAGES));
    see(sched_getcpu());
    see(alarm(1000) != 0);
    FILE *status = fopen("/proc/self/status", "r");
    see_stream(status);
    fclose(status);
}

static void large(void) {
    static char piece[4 << 20];
    static int fd;
    if (step == 0) fd = open("mesh", O_RDWR);
    see(read(fd, piece, sizeof piece));
    see(piece[0]);
}

static void overwrite_large(void) {
    if (step == STEPS - 1) fclose(fopen("mesh", "w"));
}

static void workers(void) {
    long sum = 0;
#pragma omp parallel for num_threads(3) schedule(dynamic) reduction(+ : sum)
    for (int i = 0; i < 12; ++i) {
        char name[20];
        int value = 0;
        sprintf(name, "part%d", i);
        const int fd = open(name, O_RDWR | O_CREAT, 0666);
        sum += read(fd, &value, sizeof value);
        value += i;
        sum += value * i + pwrite(fd, &value, sizeof value, 0);
        close(fd);
    }
    see(sum);
}

static void worker_timers(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
#pragma omp parallel for num_threads(3) schedule(dynamic) private(now)
    for (int i = 0; i < 30; ++i) {
        usleep(200);
        clock_gettime(CLOCK_MONOTONIC, &now);
    }
    see(step);
}

#define KIND(function) if (strcmp(argv[i], #function) == 0) function()

int main(int argc, char **argv) {
    int rank, provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (step = 0; step < STEPS; ++step) {
        for (int i = 1; i < argc && rank == 0; ++i) {
            KIND(edited); KIND(log_file); KIND(scratch); KIND(full_disk); KIND(directories); KIND(tree_walk);
            KIND(standard_input); KIND(children); KIND(sockets); KIND(lookups); KIND(large); KIND(overwrite_large);
            KIND(workers); KIND(worker_timers); KIND(mappings); KIND(redirected); KIND(raw_socket);
            KIND(raw_mkdir); KIND(raw_creation); KIND(file_key); KIND(message_queue); KIND(settings);
        }
        block = (unsigned long)malloc(100 + 400 * step);
        MPI_Bcast(&digest, 1, MPI_UNSIGNED_LONG, 0, MPI_COMM_WORLD);
    }
    if (rank == 0) printf("digest %lu\n", digest);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LATE */
    return 0;
}
