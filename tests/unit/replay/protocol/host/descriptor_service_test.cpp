#include "replay/protocol/host/descriptor_service.h"

#include "tracelib/format/control/descriptor_service.h"

#include <gtest/gtest.h>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

/// True if the service of `owner` hands out that descriptor of `owner`.
bool isGranted(pid_t owner, int descriptor) {
    const sockaddr_un address = trace::descriptorServiceOf(owner);
    const trace::DescriptorRequest request{{owner, descriptor}, O_RDONLY};
    const int connection = ::socket(AF_UNIX, SOCK_SEQPACKET, 0);
    trace::DescriptorReply reply;
    const bool granted =
        connection >= 0 &&
        ::connect(connection, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
        ::send(connection, &request, sizeof request, MSG_NOSIGNAL) > 0 &&
        ::recvmsg(connection, &reply.message, 0) > 0 && reply.message.msg_controllen != 0;
    ::close(connection);
    return granted;
}

bool isGrantedToChild(int descriptor) {
    const pid_t child = ::fork();
    if (child == 0) {
        ::alarm(20);
        ::_exit(isGranted(::getppid(), descriptor) ? 0 : 1);
    }
    int status = -1;
    ::waitpid(child, &status, 0);
    EXPECT_TRUE(WIFEXITED(status));
    return status == 0;
}

TEST(DescriptorService, GivesOnlyUnnamedFilesAndOnlyToDescendants) {
    DescriptorService service;
    service.start();
    const int unnamed = ::memfd_create("stopline-test", MFD_CLOEXEC);
    const int named = ::open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
    const int directory = ::open("/", O_RDONLY | O_CLOEXEC);
    EXPECT_TRUE(isGrantedToChild(unnamed));
    EXPECT_FALSE(isGranted(::getpid(), unnamed));
    for (const int descriptor : {named, directory, -7, 99'999}) {
        EXPECT_FALSE(isGrantedToChild(descriptor)) << descriptor;
    }
    EXPECT_FALSE(service.takeNotice());
    for (const int descriptor : {unnamed, named, directory}) {
        ::close(descriptor);
    }
}

} // namespace
} // namespace stopline::agent
