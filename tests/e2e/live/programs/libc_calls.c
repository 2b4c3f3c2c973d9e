/* usage: libc_calls SEED TURNS TRANSCRIPT
 * Two ranks take turns at random libc calls on the same files. Each writes TRANSCRIPT.RANK, with one line per call: its
 * result, errno, and the process's locks, descriptors and signal mask afterwards. The last field is the stack that the
 * call used. Nothing else in a line may depend on the run. */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <mpi.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <pwd.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <threads.h>
#include <unistd.h>

#include "resident_memory.inc"

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define ANY(array) (array)[draw(COUNT(array))]
enum { SLOTS = 4, CALLS_PER_TURN = 8, PAINTED_BYTES = 64 << 10, PAINT = 0xa5, UNTOUCHED_ERRNO = 4242 };

static uint64_t state;
static int slots[SLOTS] = {-1, -1, -1, -1};
static FILE* streams[2];
static char deep[1500], data[200000], note[8192];
static int home, idlePipe[2], idleSockets[2];

static unsigned draw(size_t bound) {
    state = state * 6364136223846793005ULL + 1442695040888963407ULL;
    return (unsigned)((state >> 33) % bound);
}

static void say(const char* format, ...) {
    const int error = errno;
    const size_t used = strlen(note);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(note + used, sizeof note - used, format, arguments);
    va_end(arguments);
    errno = error;
}

static long hash(const void* bytes, long count) {
    uint32_t sum = 0;
    for (long i = 0; i < count; ++i) sum = sum * 31 + ((const unsigned char*)bytes)[i];
    return count < 0 ? count : sum;
}

/* The test creates old0 to old3, large, folder, link, dangling and the folders of `deep`. */
static const char* name(void) {
    static const char* const names[] = {"old0", "old1", "old2", "old3", "old0", "old1", "large", "new0", "new 1", "link",
                                        "dangling", "folder", "folder/", "folder/inner", "folder/../old2", "none/x",
                                        "old1/x", "", deep};
    const char* chosen = ANY(names);
    say(" '%.20s'", chosen);
    return chosen;
}

static int descriptor(void) {
    const unsigned slot = draw(SLOTS);
    say(" #%u", slot);
    return slots[slot];
}

static size_t length(void) {
    static const size_t lengths[] = {0, 1, 17, 100, 5000};
    return ANY(lengths);
}

static long keep(int fd) {
    const unsigned slot = draw(SLOTS);
    if (fd >= 0) {
        syscall(SYS_close, slots[slot]);
        slots[slot] = fd;
    }
    return fd < 0 ? -1 : (long)slot;
}

static long describe(int result, const struct stat* status) {
    if (result == 0) say(" mode %o size %ld", status->st_mode, S_ISDIR(status->st_mode) ? 0 : status->st_size);
    return result;
}

/* --- Descriptors --- */

static int openFlags(void) {
    static const int flags[] = {O_RDONLY, O_WRONLY, O_RDWR, O_WRONLY | O_CREAT, O_RDWR | O_CREAT, O_WRONLY | O_APPEND,
                                O_RDWR | O_CREAT | O_EXCL, O_WRONLY | O_TRUNC, O_RDWR | O_NOFOLLOW, O_PATH, O_WRONLY};
    const int chosen = ANY(flags) | (draw(2) ? O_CLOEXEC : 0);
    say(" flags %o", chosen);
    return chosen;
}

static long callOpen(void) { return keep(draw(2) ? open(name(), openFlags(), 0644) : openat(home, name(), openFlags(), 0640)); }
static long callDup(void) { return keep(draw(2) ? dup(descriptor()) : fcntl(descriptor(), F_DUPFD_CLOEXEC, 0)); }
static long callDup2(void) { return dup2(descriptor(), descriptor()) < 0 ? -1 : 0; }
static long callRead(void) { return hash(data, read(descriptor(), data, length())); }
static long callPread(void) { return hash(data, pread(descriptor(), data, length(), draw(50))); }
static long callWrite(void) { return write(descriptor(), deep, length() % sizeof deep); }
static long callPwrite(void) { return pwrite(descriptor(), "positioned", 10, draw(3000)); }
static long callDprintf(void) { return dprintf(descriptor(), "%u\n", draw(1000)); }
static long callSeek(void) { return lseek(descriptor(), draw(40), draw(2) ? SEEK_SET : SEEK_CUR); }
static long callFtruncate(void) { return ftruncate(descriptor(), (off_t)length()); }
static long callSync(void) { return draw(2) ? fdatasync(idlePipe[0]) : fchmod(descriptor(), 0600 + 040 * draw(2)); }
static long callFlags(void) { return fcntl(descriptor(), draw(2) ? F_GETFL : F_GETFD); }
static long callTerminal(void) { return isatty(descriptor()); }
static long callSendfile(void) { return sendfile(descriptor(), descriptor(), NULL, length()); }
static long callCopyRange(void) { return copy_file_range(descriptor(), NULL, descriptor(), NULL, length(), 0); }

static long callClose(void) {
    int* slot = &slots[draw(SLOTS)];
    const int result = close(*slot);
    *slot = -1;
    return result;
}

static long callAllocate(void) {
    return draw(2) ? posix_fallocate(descriptor(), draw(100), (off_t)length()) : fallocate(descriptor(), 0, 0, (off_t)length());
}

static long callVectors(void) {
    const struct iovec parts[] = {{deep, length() % 200}, {deep + 200, 0}, {deep + 300, 7}};
    const struct iovec room[] = {{data, 5}, {data + 5, length()}};
    switch (draw(3)) {
    case 0: return writev(descriptor(), parts, 3);
    case 1: return pwritev(descriptor(), parts, 3, draw(100));
    default: return hash(data, readv(descriptor(), room, 2));
    }
}

static long callFstat(void) {
    struct stat status;
    return describe(fstat(descriptor(), &status), &status);
}

static long callMap(void) {
    const int fd = descriptor();
    struct stat status;
    char* memory = mmap(NULL, 4096, PROT_READ | PROT_WRITE, draw(2) ? MAP_SHARED : MAP_PRIVATE, fd, 0);
    if (memory == MAP_FAILED) return -1;
    if (fstat(fd, &status) == 0 && status.st_size > 0) say(" first %d", memory[0]++);
    return munmap(memory, 4096);
}

/* --- Locks --- */

static long callRecordLock(void) {
    static const short types[] = {F_WRLCK, F_WRLCK, F_RDLCK, F_UNLCK};
    struct flock lock = {.l_type = ANY(types), .l_start = draw(3) * 10, .l_len = draw(3) * 10};
    return fcntl(descriptor(), draw(4) ? F_SETLK : F_OFD_SETLK, &lock);
}

static long callTestLock(void) {
    struct flock lock = {.l_type = F_WRLCK};
    return fcntl(descriptor(), F_GETLK, &lock) < 0 ? -1 : lock.l_type == F_UNLCK;
}

static long callLockf(void) { return lockf(descriptor(), draw(4) ? F_TLOCK : F_TEST, 0); }
static int sharedOrUnlock(void) { return draw(2) ? LOCK_SH : LOCK_UN; } static long callFlock(void) { return flock(descriptor(), LOCK_NB | (draw(2) ? LOCK_EX : sharedOrUnlock())); }

/* --- Streams --- */

static long callFopen(void) {
    static const char* const modes[] = {"r", "r+", "a", "a+", "w", "wx", "r+e"};
    FILE** stream = &streams[draw(COUNT(streams))];
    const char* mode = ANY(modes);
    say(" %s", mode);
    if (*stream == NULL) return (*stream = fopen(name(), mode)) == NULL ? -1 : 0;
    FILE* old = *stream; *stream = NULL;
    if (draw(2)) return fclose(old);
    return (*stream = freopen(draw(3) ? name() : NULL, mode, old)) == NULL ? -1 : 0;
}

static long callStream(void) {
    FILE* stream = ANY(streams);
    if (stream == NULL) return 0;
    fseek(stream, draw(30), SEEK_SET);
    const long result = draw(2) ? (long)fwrite(deep, 1, length() % sizeof deep, stream)
                                : hash(data, (long)fread(data, 1, length(), stream));
    const int flushed = fflush(stream);
    say(" flush %d error %d end %d at %ld", flushed, ferror(stream), feof(stream), ftell(stream));
    return result;
}

static long callRandomDevice(void) {
    FILE* stream = fopen("/dev/urandom", "re");
    say(" flags %d", fcntl(fileno(stream), F_GETFD));
    const long result = read(fileno(stream), data, draw(2) ? sizeof data : 8);
    fclose(stream);
    return result;
}

/* --- Paths --- */

static long callRename(void) { return renameat2(AT_FDCWD, name(), home, name(), draw(4) ? 0 : 1 + draw(2)); }
static long callLink(void) { return draw(2) ? link(name(), name()) : symlink(name(), name()); }
static long callRemove(void) { if (draw(2)) return unlink(name()); return draw(2) ? remove(name()) : rmdir(name()); }
static long callMkdir(void) { return mkdir(name(), 0755); }
static long callTruncate(void) { return truncate(name(), (off_t)length()); }
static long callAccess(void) { return access(name(), draw(2) ? W_OK : X_OK); }
static long callReadlink(void) { return hash(data, readlink(name(), data, length())); }
static long callAttributes(void) { return draw(2) ? chmod(name(), 0700 + 044 * draw(2)) : utimes(name(), NULL); }

static long callExtended(void) {
    return draw(2) ? setxattr(name(), "user.a", "b", 1, 0) : getxattr(name(), "user.a", data, length());
}

static long callStat(void) {
    struct stat status;
    struct statvfs system;
    return draw(4) == 0 ? statvfs(name(), &system)
                        : describe(draw(2) ? stat(name(), &status) : lstat(name(), &status), &status);
}

static long callRealpath(void) {
    static const char* volatile none;
    data[0] = '\0';
    const char* result = realpath(draw(20) ? name() : none, data);
    say(" -> %.99s", data);
    return result == NULL ? -1 : hash(data, (long)strlen(data));
}

static long callDirectory(void) {
    static const size_t sizes[] = {0, 3, PATH_MAX};
    const int entered = chdir(name());
    const char* result = getcwd(data, ANY(sizes));
    say(" entered %d back %d", entered, fchdir(home));
    return result == NULL ? -1 : hash(data, (long)strlen(data));
}

static long callList(void) {
    long sum = 0;
    DIR* folder = opendir(draw(2) ? "." : name());
    if (folder == NULL) return -1;
    for (const struct dirent* entry; (entry = readdir(folder)) != NULL;) sum += hash(entry->d_name, (long)strlen(entry->d_name));
    return sum + closedir(folder);
}

static long callScan(void) {
    struct dirent** entries;
    const int count = scandir(draw(2) ? "." : name(), &entries, NULL, alphasort);
    for (int i = 0; i < count; ++i) say(" %.9s", entries[i]->d_name), free(entries[i]);
    if (count >= 0) free(entries);
    return count;
}

static long callGlob(void) {
    glob_t found = {0};
    const int result = glob(draw(2) ? ".*" : "*/*", GLOB_MARK, NULL, &found);
    say(" count %zu flags %x", found.gl_pathc, found.gl_flags);
    globfree(&found);
    return result;
}

static long callTemporary(void) {
    char pattern[] = "tempXXXXXX";
    pattern[9] = draw(5) ? 'X' : 'y';
    const long result = keep(mkstemp(pattern));
    return result < 0 ? result : unlink(pattern);
}

/* --- Processes, signals and waits --- */

static long callChild(void) {
    static char* const command[] = {"sh", "-c", "echo child >>old3", NULL};
    int status = -1;
    pid_t child = 0;
    if (draw(2)) {
        if (posix_spawnp(&child, draw(4) ? "sh" : "no such program", NULL, NULL, command, environ) != 0) return -1;
    } else if ((child = fork()) == 0) { /* NOLINT(bugprone-assignment-in-if-condition) */
        _exit(write(slots[0], "fork", 4) == 4);
    }
    waitpid(child, &status, 0);
    say(" other children %d", waitpid(-1, NULL, WNOHANG));
    return status;
}

static void onSignal(int number) { (void)number; }

static long callSignal(void) {
    const int numbers[] = {SIGUSR1, SIGALRM, SIGHUP, SIGRTMIN + 1};
    const int number = ANY(numbers);
    struct sigaction action = {.sa_handler = onSignal, .sa_flags = draw(2) ? SA_RESTART : SA_NODEFER}, old;
    sigaddset(&action.sa_mask, SIGTERM);
    const int result = sigaction(number, &action, &old);
    say(" was %d %x", old.sa_handler == onSignal, old.sa_flags);
    return draw(2) ? result : signal(number, onSignal) == onSignal;
}

static long callMask(void) {
    sigset_t change;
    sigemptyset(&change);
    sigaddset(&change, draw(2) ? SIGUSR2 : SIGWINCH);
    return pthread_sigmask((int)draw(4), &change, NULL);
}

/* Programs often pass their limit of descriptors with an ordinary set. This one ends at the end of its memory. */
static long callSelect(void) {
    char* pages = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    mprotect(pages + 4096, 4096, PROT_NONE);
    fd_set* set = (fd_set*)(pages + 4096) - 1;
    FD_SET(idlePipe[1], set);
    const int result = select(draw(2) ? idlePipe[1] + 1 : 65536, NULL, set, NULL, &(struct timeval){0});
    munmap(pages, 8192);
    return result;
}

static long callWait(void) {
    struct pollfd idle = {idlePipe[0], POLLIN, 0};
    const struct timespec instant = {0, 1};
    sem_t semaphore;
    int pending = -1;
    sem_init(&semaphore, 0, draw(2));
    switch (draw(6)) {
    case 0: return poll(&idle, 1, 0);
    case 1: return nanosleep(&instant, NULL);
    case 2: return sem_timedwait(&semaphore, &instant);
    case 3: return ioctl(idlePipe[0], FIONREAD, &pending) + pending;
    case 4: return thrd_sleep(&instant, NULL);
    default: return send(idleSockets[0], "ab", draw(3), 0) + recv(idleSockets[1], data, 9, MSG_DONTWAIT);
    }
}

/* Signal 0 only asks whether the process exists, and the empty set of processors is refused. */
static long aimAtOwnProcess(void) {
    static const cpu_set_t none;
    return kill(getpid(), 0) + 2 * killpg(getpgrp(), 0) + 4 * sigqueue(getpid(), 0, (union sigval){0}) +
           8 * sched_setaffinity(getpid(), sizeof none, &none);
}

static long callFacts(void) {
    struct utsname names;
    switch (draw(3)) {
    case 0: return gethostname(data, length());
    case 1: return 16 * uname(&names) + aimAtOwnProcess();
    default: return getpwuid(getuid()) != NULL;
    }
}

/* --- Running them --- */

/* A call that `cancels` may be cancelled: it has done nothing by its first cancellation point. */
#define CALL(function, weight, cancels) {#function, call##function, weight, cancels}
static const struct Call {
    const char* name;
    long (*function)(void);
    unsigned weight;
    int cancels;
} calls[] = {CALL(Open, 12, 1),    CALL(Close, 1, 1),     CALL(Dup, 1, 1),        CALL(Dup2, 1, 1),      CALL(Read, 2, 1),
             CALL(Pread, 1, 1),    CALL(Write, 6, 1),     CALL(Pwrite, 3, 1),     CALL(Dprintf, 1, 0),   CALL(Seek, 1, 1),
             CALL(Ftruncate, 1, 1), CALL(Sync, 1, 1),     CALL(Flags, 1, 1),      CALL(Terminal, 1, 1),  CALL(Sendfile, 1, 1),
             CALL(CopyRange, 1, 1), CALL(Allocate, 1, 1), CALL(Vectors, 2, 1),    CALL(Fstat, 1, 1),     CALL(Map, 1, 1),
             CALL(RecordLock, 10, 1), CALL(TestLock, 2, 1), CALL(Lockf, 6, 1),    CALL(Flock, 2, 1),     CALL(Fopen, 3, 0),
             CALL(Stream, 3, 0),   CALL(RandomDevice, 1, 0), CALL(Rename, 2, 1),  CALL(Link, 1, 1),      CALL(Remove, 1, 1),
             CALL(Mkdir, 1, 1),    CALL(Truncate, 1, 1),  CALL(Access, 1, 1),     CALL(Readlink, 1, 1),  CALL(Attributes, 1, 1),
             CALL(Extended, 1, 1), CALL(Stat, 2, 1),      CALL(Realpath, 2, 1),   CALL(Directory, 1, 1), CALL(List, 1, 1),
             CALL(Scan, 1, 1),     CALL(Glob, 1, 1),      CALL(Temporary, 1, 1),  CALL(Child, 1, 0),     CALL(Signal, 1, 1),
             CALL(Mask, 1, 1),     CALL(Select, 1, 1),    CALL(Wait, 2, 1),       CALL(Facts, 1, 0)};

static const struct Call* current;
static long stackBytes;

/* Paints the stack below the caller's frame, or returns how much of the paint is gone. */
__attribute__((noinline)) static long paintStack(int paints) {
    volatile unsigned char* lowest = (unsigned char*)__builtin_frame_address(0) - 256 - PAINTED_BYTES;
    long clean = 0;
    for (; clean < PAINTED_BYTES && (paints || lowest[clean] == PAINT); ++clean) lowest[clean] = PAINT;
    return PAINTED_BYTES - clean;
}

static void* perform(void* cancelled) {
    sigset_t mask;
    paintStack(1);
    if (cancelled != NULL) pthread_cancel(pthread_self());
    errno = UNTOUCHED_ERRNO;
    const long result = current->function();
    const int error = errno;
    stackBytes = paintStack(0);
    pthread_sigmask(SIG_BLOCK, NULL, &mask);
    say(" = %ld errno %d mask %lx", result, error, *(unsigned long*)&mask);
    return NULL;
}

/* Through the kernel alone, so that looking changes nothing. */
static void describeProcess(void) {
    static char text[4096];
    for (int slot = 0; slot < SLOTS; ++slot) {
        sprintf(text, "/proc/self/fdinfo/%d", slots[slot]);
        const long file = syscall(SYS_openat, AT_FDCWD, text, O_RDONLY), size = syscall(SYS_read, file, text, sizeof text - 1);
        syscall(SYS_close, file);
        text[size > 0 ? size : 0] = '\0';
        int locks = 0;
        for (const char* at = text; (at = strstr(at, "lock:")) != NULL; ++at) ++locks;
        say(" locks %d", locks);
    }
    int open = 0;
    for (int fd = 0; fd < 128; ++fd) open += syscall(SYS_fcntl, fd, F_GETFD) >= 0;
    static int atStart;
    atStart = atStart != 0 ? atStart : open;
    say(" descriptors %+d", open - atStart);
}

static void makeCall(int transcript) {
    unsigned total = 0;
    for (size_t i = 0; i < COUNT(calls); ++i) total += calls[i].weight;
    current = calls;
    for (unsigned rest = draw(total); rest >= current->weight; ++current) rest -= current->weight;
    strcpy(note, current->name);
    stackBytes = 0;
    const unsigned where = draw(8);
    if (where < 2) {
        pthread_t thread;
        void* result;
        pthread_create(&thread, NULL, perform, where == 0 && current->cancels ? &thread : NULL);
        pthread_join(thread, &result);
        say(result == PTHREAD_CANCELED ? " cancelled" : " in a thread");
    } else {
        perform(NULL);
    }
    describeProcess();
    say(" stack %ld\n", stackBytes);
    syscall(SYS_write, transcript, note, strlen(note));
}

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    state = 2 * strtoull(argv[1], NULL, 10) + (unsigned)rank;
    for (int level = 0; level < 6; ++level) sprintf(deep + strlen(deep), "%0200d/", level);
    strcat(deep, "file");
    sprintf(note, "%s.%d", argv[3], rank);
    const int transcript = open(note, O_WRONLY | O_CREAT | O_TRUNC, 0644);
    home = open(".", O_RDONLY);
    if (pipe(idlePipe) != 0 || socketpair(AF_UNIX, SOCK_STREAM, 0, idleSockets) != 0) return 1;
    for (int turn = 0; turn < atoi(argv[2]); ++turn) {
        MPI_Barrier(MPI_COMM_WORLD);
        for (int i = 0; turn % 2 == rank && i < CALLS_PER_TURN; ++i) makeCall(transcript);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) print_memory();
    MPI_Finalize();
    return 0;
}
