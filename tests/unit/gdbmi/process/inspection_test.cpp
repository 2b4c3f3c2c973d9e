#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/host_facts.h"
#include "gdbmi/base/process/mapping_details.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/process_use.h"
#include "tests/unit/gdbmi/process/test_child.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <fcntl.h>
#include <sys/auxv.h>
#include <sys/mman.h>

namespace stopline::process {
namespace {

TEST(ThreadWait, ParsesEachFormOfTheKernel) {
    EXPECT_EQ(ThreadWait::parse("running\n").state, ThreadWait::State::Running);
    EXPECT_EQ(ThreadWait::parse("-1 0x7ffc10 0x401000\n"),
              (ThreadWait{.state = ThreadWait::State::Waiting, .sp = 0x7ffc10, .pc = 0x401000}));
    const std::string futex = std::to_string(SYS_futex);
    const ThreadWait timed =
        ThreadWait::parse(futex + " 0x10 0x80 0x0 0x7f20 0x0 0xffffffffffffffff 0xa0 0xb0\n");
    EXPECT_TRUE(timed.isTimedFutexWait());
    EXPECT_EQ(timed.arguments[5], UINT64_MAX);
    EXPECT_EQ(timed.sp, 0xa0U);
    EXPECT_EQ(timed.pc, 0xb0U);
    EXPECT_FALSE(ThreadWait::parse(futex + " 0x10 0x80 0x0 0x0 0x0 0x0 0xa0 0xb0\n").isTimedFutexWait());
    EXPECT_EQ(ThreadWait::parse(""), ThreadWait());
    EXPECT_EQ(ThreadWait::parse("7 0x1"), ThreadWait());
}

TEST(ThreadStatus, ListsSignals) {
    TestChild child([] {
        sigset_t blocked;
        sigemptyset(&blocked);
        sigaddset(&blocked, SIGRTMAX);
        ::sigprocmask(SIG_SETMASK, &blocked, nullptr);
        std::ignore = ::signal(SIGUSR1, SIG_IGN);
        std::ignore = ::signal(SIGUSR2, [](int) {});
        return waitForSignal();
    });
    ASSERT_TRUE(child.comesToWaitIn(SYS_ppoll));
    signalThread(child.pid(), child.pid(), SIGRTMAX);
    const ThreadStatus status(child.pid());
    EXPECT_TRUE(status.blocks(SIGRTMAX) && status.isPendingForThread(SIGRTMAX));
    EXPECT_FALSE(status.isPendingForProcess(SIGRTMAX) || status.blocks(SIGUSR1));
    EXPECT_TRUE(status.ignores(SIGUSR1) && status.catches(SIGUSR2));
    EXPECT_FALSE(status.hasEnded());

    ::kill(child.pid(), SIGKILL);
    std::ignore = child.awaitEnd();
    const ThreadStatus gone(child.pid());
    EXPECT_TRUE(gone.hasEnded());
    EXPECT_FALSE(gone.exists() || gone.blocks(SIGRTMAX));
}

TEST(ProcessMemory, WritesProtectedPagesAndStopsAtTheEnd) {
    const auto page = std::size_t(::getpagesize());
    auto* pages =
        static_cast<char*>(::mmap(nullptr, 3 * page, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    const TestChild child([&] {
        ::munmap(pages + 2 * page, page);
        return waitForSignal();
    });
    ::munmap(pages, 3 * page);
    ASSERT_TRUE(child.comesToWaitIn(SYS_ppoll));
    const auto first = reinterpret_cast<std::uint64_t>(pages);
    const std::uint64_t last = first + 2 * page - 2;
    const ProcessMemory memory(child.pid());
    EXPECT_FALSE(writeDirectly(child.pid(), last, "ab"));
    EXPECT_FALSE(ProcessMemory(child.pid(), ProcessMemory::Access::ReadOnly).write(last, "ab"));
    EXPECT_TRUE(memory.write(last, "ab"));
    EXPECT_EQ(memory.read(last, 8), "ab");
    std::array<char, 8> bytes{};
    EXPECT_EQ(memory.readQuickly(last, bytes), 2U);
    EXPECT_EQ(memory.word(last + 2), 0U);

    std::array<PageState, 2> states{};
    ASSERT_TRUE(PageMap(child.pid()).read(first, states));
    EXPECT_FALSE(states[0].isPresentOrSwapped());
    EXPECT_TRUE(states[1].isPresentOrSwapped());
    EXPECT_FALSE(states[1].isOfFile());
}

TEST(ProcessFacts, DescribeAChild) {
    const FileDescriptor file(::memfd_create("facts", 0));
    ASSERT_EQ(::write(file.get(), "abc", 3), 3);
    const TestChild child(waitForSignal);
    const pid_t pid = child.pid();
    EXPECT_EQ(programOf(pid), ownProgram());
    EXPECT_EQ(auxiliaryValue(auxiliaryVectorOf(pid), AT_ENTRY), ::getauxval(AT_ENTRY));
    EXPECT_EQ(namespaceOf(pid, "pid"), "pid:[" + std::to_string(ownPidNamespaceNumber()) + "]");
    EXPECT_TRUE(isDescendant(pid) && belongsToThisUser(pid));
    EXPECT_EQ(std::ranges::count(childrenOf(::getpid()), pid), 1);
    EXPECT_EQ(std::ranges::count(descriptorsOf(pid), file.get()), 1);
    EXPECT_EQ(descriptorTarget(pid, file.get()), "/memfd:facts (deleted)");
    EXPECT_EQ(descriptorState(pid, file.get()).value_or(DescriptorState()).offset, 3U);
    EXPECT_EQ(readWholeFile(heldFileOf(pid, "/memfd:facts")), "abc");
    EXPECT_EQ(processOfPath(descriptorLink(pid, 0)), pid);
    EXPECT_GT(MemorySizes::of(pid).data, 0U);
    EXPECT_GE(HostTasks::count().total, 2);

    ASSERT_TRUE(child.comesToWaitIn(SYS_ppoll));
    const DetailedMaps maps = detailedMapsOf(pid);
    EXPECT_EQ(maps.unknownLine, "");
    EXPECT_EQ(maps.mappings.size(), mapsOf(pid).size());
}

} // namespace
} // namespace stopline::process
