/* Receives with MSG_WAITALL that end early without any stop. */
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

static char data[200];
static int ends[2];

/* Sends 100 bytes with a descriptor, or receives them. Returns the bytes of the control data. */
static long pass_descriptor(int sends) {
    union {
        struct cmsghdr header;
        char bytes[CMSG_SPACE(sizeof(int))];
    } control = {.header = {.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
    memcpy(CMSG_DATA(&control.header), &ends[1], sizeof(int));
    struct iovec part = {data, 100};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    const long result = sends ? sendmsg(ends[1], &message, 0) : recvmsg(ends[0], &message, MSG_DONTWAIT);
    return result == 100 ? (long)message.msg_controllen : -1;
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    for (int i = 0; i < 3; ++i) {
        pass_descriptor(1);
    }
    printf("recv %zd\n", recv(ends[0], data, sizeof data, MSG_WAITALL));
    printf("recvfrom %zd\n", recvfrom(ends[0], data, sizeof data, MSG_WAITALL, NULL, NULL));
    printf("control %ld\n", pass_descriptor(0));

    const struct timeval timeout = {.tv_usec = 200000};
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    send(ends[1], data, 50, 0);
    printf("before the time-out %zd\n", recv(ends[0], data, sizeof data, MSG_WAITALL));
    printf("at the time-out %zd\n", recv(ends[0], data, sizeof data, MSG_WAITALL));
    MPI_Finalize();
    return 0;
}
