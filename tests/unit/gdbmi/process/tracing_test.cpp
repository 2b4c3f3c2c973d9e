#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/stopped_process.h"
#include "gdbmi/base/processor/restoration.h"
#include "tests/unit/gdbmi/process/test_child.h"

#include <gtest/gtest.h>

#include <sys/epoll.h>

namespace stopline::process {
namespace {

using Outcome = StoppedProcess::Outcome;

/// The thread waits in a system call, whose instruction is near its pc.
processor::Word systemCallInstructionOf(const TracedThread& thread) {
    const ProcessMemory memory(thread.id());
    const processor::Word pc = thread.registers().pc();
    const bool isAtPc = memory.read(pc, processor::kSystemCall.size()) == processor::kSystemCall;
    return isAtPc ? pc : pc - processor::kSystemCall.size();
}

TEST(WaitStatus, TellsSignalsFromEvents) {
    EXPECT_EQ(WaitStatus::ofStop(SIGUSR1).undeliveredSignal(), SIGUSR1);
    EXPECT_EQ(WaitStatus::ofInterrupt().undeliveredSignal(), 0);
    EXPECT_TRUE(WaitStatus::ofStop(SIGTSTP, WaitStatus::Event::Stop).isGroupStop());
    EXPECT_FALSE(WaitStatus::ofInterrupt().isGroupStop());
    EXPECT_FALSE(WaitStatus::ofStop(SIGSTOP).isGroupStop());
    EXPECT_FALSE(WaitStatus(W_EXITCODE(3, 0)).isStop());
}

TEST(TracedThread, PassesASignalOn) {
    TestChild child(waitForSignal);
    const TracedThread thread(child.pid());
    ASSERT_TRUE(thread.seize());
    ::kill(child.pid(), SIGUSR1);
    const WaitStatus stop = thread.awaitStatus();
    EXPECT_EQ(stop, WaitStatus::ofStop(SIGUSR1));
    siginfo_t info{};
    EXPECT_TRUE(thread.readSignalInfo(info));
    EXPECT_EQ(info.si_pid, ::getpid());
    EXPECT_TRUE(thread.passOn(stop));
    EXPECT_EQ(child.awaitEnd(), W_EXITCODE(0, SIGUSR1));
}

TEST(TracedThread, ReportsARequestToARunningThread) {
    const TestChild child(waitForSignal);
    const TracedThread thread(child.pid());
    ASSERT_TRUE(thread.seize());
    EXPECT_EQ(thread.resume().error, ESRCH);
    EXPECT_EQ(thread.seize().error, EPERM);
    EXPECT_TRUE(thread.awaitStopUntil(std::chrono::steady_clock::now()).isLate);
}

TEST(TracedThread, LeavesTheEndOfAThreadToItsCaller) {
    TestChild child(waitForSignal);
    const TracedThread thread(child.pid());
    ASSERT_TRUE(thread.seize());
    ::kill(child.pid(), SIGKILL);
    EXPECT_FALSE(thread.awaitStop());
    EXPECT_EQ(child.awaitEnd(), W_EXITCODE(0, SIGKILL));
}

TEST(TracedThread, KeepsASignalPendingInAGroupStop) {
    TestChild child(waitForSignal);
    const TracedThread thread(child.pid());
    ASSERT_TRUE(thread.seize());
    ::kill(child.pid(), SIGUSR1);
    const int undelivered = thread.awaitStatus().undeliveredSignal();
    EXPECT_TRUE(thread.enterGroupStop(child.pid(), undelivered));
    EXPECT_TRUE(thread.detach());
    ASSERT_TRUE(comesTrue([&] { return ThreadStatus(child.pid()).isStoppedBySignal(); }));
    EXPECT_FALSE(ThreadStatus(child.pid()).blocks(SIGUSR1));
    ::kill(child.pid(), SIGCONT);
    EXPECT_EQ(child.awaitEnd(), W_EXITCODE(0, SIGUSR1));
}

TEST(StoppedProcess, StopsAllThreadsAndLetsThemGo) {
    const TestChild child([] {
        std::thread(waitForSignal).detach();
        std::thread(waitForSignal).detach();
        return waitForSignal();
    });
    ASSERT_TRUE(child.comesToWaitIn(SYS_ppoll));
    const std::vector<pid_t> threads = threadsOf(child.pid());
    ASSERT_GE(threads.size(), 3U);
    std::vector<pid_t> late;
    {
        const StoppedProcess stopped(child.pid(), late);
        ASSERT_EQ(stopped.outcome(), Outcome::Stopped);
        ASSERT_EQ(stopped.threads().size(), threads.size());
        EXPECT_EQ(stopped.threads().front().id(), child.pid());
        for (const pid_t thread : threads) {
            EXPECT_TRUE(ThreadStatus(thread).isStoppedByTracer());
        }
    }
    EXPECT_TRUE(late.empty());
    for (const pid_t thread : threads) {
        EXPECT_EQ(tracerOf(thread), 0);
    }
}

// The kernel lets this call fail with EINTR after a mere stop.
TEST(StoppedProcess, RepeatsAnInterruptedWait) {
    std::array<int, 2> pipe{};
    ASSERT_EQ(::pipe(pipe.data()), 0);
    const FileDescriptor readEnd(pipe[0]);
    const FileDescriptor writeEnd(pipe[1]);
    TestChild child([&] {
        const int poller = ::epoll_create1(0);
        epoll_event event{.events = EPOLLIN, .data = {}};
        ::epoll_ctl(poller, EPOLL_CTL_ADD, readEnd.get(), &event);
        return ::epoll_pwait(poller, &event, 1, -1, nullptr) == 1 ? 0 : errno;
    });
    ASSERT_TRUE(child.comesToWaitIn(SYS_epoll_pwait));
    std::vector<pid_t> late;
    {
        StoppedProcess stopped(child.pid(), late);
        ASSERT_EQ(stopped.outcome(), Outcome::Stopped);
        EXPECT_EQ(stopped.systemCall(systemCallInstructionOf(stopped.threads().front()), SYS_getpid, {}),
                  child.pid());
    }
    ASSERT_EQ(::write(writeEnd.get(), "!", 1), 1);
    EXPECT_EQ(child.awaitEnd(), W_EXITCODE(0, 0));
}

TEST(StoppedProcess, GetsASignalAfterItsRelease) {
    TestChild child(waitForSignal);
    ASSERT_TRUE(child.comesToWaitIn(SYS_ppoll));
    std::vector<pid_t> late;
    {
        StoppedProcess stopped(child.pid(), late);
        ::kill(child.pid(), SIGUSR1);
        EXPECT_TRUE(stopped.systemCall(systemCallInstructionOf(stopped.threads().front()), SYS_getpid, {}));
        EXPECT_TRUE(ThreadStatus(child.pid()).isPendingForProcess(SIGUSR1));
    }
    EXPECT_EQ(child.awaitEnd(), W_EXITCODE(0, SIGUSR1));
}

TEST(StoppedProcess, TellsWhyItFails) {
    const TestChild child(waitForSignal);
    std::vector<pid_t> late;
    ASSERT_TRUE(TracedThread(child.pid()).seize());
    const StoppedProcess refused(child.pid(), late);
    EXPECT_EQ(refused.outcome(), Outcome::Refused);
    EXPECT_EQ(refused.refusal(), EPERM);
    EXPECT_TRUE(refused.threads().empty());

    ::kill(child.pid(), SIGKILL);
    ASSERT_TRUE(comesTrue([&] { return hasEnded(child.pid()); }));
    EXPECT_EQ(StoppedProcess(child.pid(), late).outcome(), Outcome::Ended);
}

} // namespace
} // namespace stopline::process
