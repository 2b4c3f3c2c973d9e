/* One call transfers more than fits into a pipe or a socket. A second thread creates the file "blocked" when
   the call has begun, and serves the other end once the file "stop" exists. */
#include <fcntl.h>
#include <mpi.h>
#include <omp.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

enum { kBytes = 1 << 21, kFirstPart = 1000 };
static char sent[kBytes], received[kBytes];
static int ends[2];
static const char *how, *variant;
static long done, got;
static pthread_t first_thread;
static _Atomic int has_returned;

static int is(const char *name) { return strcmp(how, name) == 0; }
static int has(const char *name) { return strcmp(variant, name) == 0; }
static int receives(void) { return strncmp(how, "recv", 4) == 0; }
static void on_signal(int number) { (void)number; }

/* It asks for more than the file has. */
static long send_file(void) {
    const int file = open("data", O_RDWR | O_CREAT, 0600);
    pwrite(file, sent, kBytes, 0);
    return sendfile(ends[1], file, NULL, 2L * kBytes);
}

static long transfer(void) {
    char *data = receives() ? received : sent;
    struct iovec parts[] = {{data, kFirstPart}, {data + kFirstPart, kBytes / 2},
                            {data + kFirstPart + kBytes / 2, kBytes / 2 - kFirstPart}};
    struct msghdr message = {.msg_iov = parts, .msg_iovlen = 3};
    char control[64];
    if (has("control")) {
        message.msg_control = control;
        message.msg_controllen = sizeof control;
    }
    if (is("sendmsg")) {
        return sendmsg(ends[1], &message, 0);
    }
    if (is("recvmsg")) {
        return got = recvmsg(ends[0], &message, MSG_WAITALL);
    }
    if (is("recvfrom")) {
        return got = recvfrom(ends[0], received, kBytes, MSG_WAITALL, NULL, NULL);
    }
    if (is("sendfile")) {
        return send_file();
    }
    if (is("writev")) {
        return writev(ends[1], parts, 3);
    }
    if (is("send")) {
        return send(ends[1], sent, kBytes, 0);
    }
    if (is("recv")) {
        return got = recv(ends[0], received, kBytes, MSG_WAITALL);
    }
    return write(ends[1], sent, kBytes);
}

static void await_transfer(void) {
    if (has("late")) {
        usleep(300000);
    } else if (receives()) {
        write(ends[1], sent, kFirstPart);
        for (int unread = 1; unread != 0; usleep(1000)) {
            ioctl(ends[0], FIONREAD, &unread);
        }
    } else {
        struct pollfd reader = {.fd = ends[0], .events = POLLIN};
        poll(&reader, 1, -1);
    }
}

static void serve(void) {
    await_transfer();
    close(creat("blocked", 0600));
    while (access("stop", F_OK) != 0) {
        usleep(10000);
    }
    if (is("handler")) {
        pthread_kill(first_thread, SIGUSR1);
        while (!has_returned) {
            usleep(10000);
        }
    }
    if (receives()) {
        const int before = has("late") ? 0 : kFirstPart;
        send(ends[1], sent + before, kBytes - before, MSG_NOSIGNAL);
    } else if (is("closed")) {
        got = read(ends[0], received, kFirstPart);
        close(ends[0]);
    } else {
        for (long more; (more = read(ends[0], received + got, kBytes - got)) > 0;) {
            got += more;
        }
    }
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    how = argv[1];
    variant = argc > 2 ? argv[2] : "";
    for (int i = 0; i < kBytes; ++i) {
        sent[i] = (char)(i % 251);
    }
    if (strncmp(how, "send", 4) == 0 || receives() || is("closed")) {
        socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    } else {
        pipe(ends);
    }
    if (is("nonblocking")) {
        fcntl(ends[1], F_SETFL, O_NONBLOCK);
    }
    if (has("timeout") || has("late")) {
        const struct timeval timeout = {.tv_sec = 120};
        setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
        setsockopt(ends[1], SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    }
    first_thread = pthread_self();
    signal(SIGUSR1, on_signal);
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 0) {
        done = transfer();
        has_returned = 1;
        close(ends[receives() ? 0 : 1]);
    } else {
        serve();
    }
    printf("transferred %s, %s\n", done == kBytes ? "all" : "a part",
           got > 0 && memcmp(sent, received, got) == 0 ? "intact" : "damaged");
    MPI_Finalize();
    return 0;
}
