#include "tracelib/preload/features/checks/loop_exits.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/base/dynamic_module.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/base/own_reads.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <linux/futex.h>
#include <sys/auxv.h>

namespace stopline::preload {

namespace {

/// Those that do not fit count as the program's.
constinit std::array<int, 256> threadsOfLibraries{};
constinit std::atomic<bool> programHasThreads{false};
constinit std::atomic<bool> hasUnseenWriter{false};

/// Takes the next number from a text of /proc, which ends in a zero byte. It is 0 if there is none.
std::uint64_t takeNumber(std::string_view& text) {
    const KeepErrno keep;
    char* end = nullptr;
    const std::uint64_t number =
        std::strtoull(text.data(), &end, 0); // NOLINT(bugprone-suspicious-stringview-data-usage)
    text = {end, text.end()};
    return number;
}

/// Only another thread of the process can wake it, as in an idle pool of OpenMP.
bool sleepsForEver(int tid) {
    char path[64];
    char line[256];
    std::snprintf(path, sizeof path, "/proc/self/task/%d/syscall", tid);
    readText(path, line, sizeof line);
    std::string_view text = line;
    std::array<std::uint64_t, 5> words{};
    std::ranges::generate(words, [&text] { return takeNumber(text); });
    const auto [call, address, operation, value, timeout] = words;
    const std::uint64_t wait = operation & ~std::uint64_t{FUTEX_CLOCK_REALTIME};
    return call == SYS_futex && timeout == 0 &&
           (wait == FUTEX_WAIT_PRIVATE || wait == FUTEX_WAIT_BITSET_PRIVATE);
}

bool anotherThreadCanAct() {
    if (!programHasThreads.load(std::memory_order_acquire)) {
        return false;
    }
    NumberedEntries threads("/proc/self/task");
    for (int tid = threads.next(); tid >= 0; tid = threads.next()) {
        if (tid != thread.tid && std::ranges::count(threadsOfLibraries, tid) == 0 && !sleepsForEver(tid)) {
            return true;
        }
    }
    return threads.descriptor() < 0;
}

/// Runtimes handle the signals that end a program, to print its stack. Python always handles SIGINT.
bool awaitsSignal(bool isPython) {
    constexpr int kOfRuntimes[] = {SIGILL,  SIGTRAP, SIGABRT, SIGBUS,  SIGFPE,
                                   SIGSEGV, SIGSYS,  SIGQUIT, SIGXCPU, SIGXFSZ};
    constexpr int kLastStandardSignal = SIGSYS; // those up to SIGRTMIN belong to libc
    for (int number = 1; number < NSIG; ++number) {
        if (std::ranges::count(kOfRuntimes, number) != 0 || (isPython && number == SIGINT) ||
            (number > kLastStandardSignal && number < SIGRTMIN)) {
            continue;
        }
        const Word handler = toWord(rank.handlers.handlerOf(number));
        if (handler > toWord(SIG_IGN) && isProgramCode(fromWord<const void*>(handler))) {
            return true;
        }
    }
    return false;
}

/// Of the start of the program's static memory, where Fortran keeps many counters.
std::uint64_t hashOfStatics() {
    constexpr Word kMostBytes = Word{16} << 20;
    const LoadedModule program = moduleAt(Word(getauxval(AT_ENTRY)));
    std::uint64_t hashes[2] = {};
    for (const ElfW(Phdr) & segment : program.segments) {
        const bool isWritable = segment.p_type == PT_LOAD && (segment.p_flags & PF_W) != 0;
        const Word size = isWritable ? std::min(Word(segment.p_memsz), kMostBytes) : 0;
        std::byte bytes[4096];
        for (Word offset = 0; offset < size; offset += Word(sizeof bytes)) {
            const std::size_t count = std::min(sizeof bytes, std::size_t(size - offset));
            if (peekMemory(rank.pid, program.base + Word(segment.p_vaddr) + offset, bytes, count)) {
                hashes[1] = trace::contentHash(bytes, count);
                hashes[0] = trace::contentHash(hashes, sizeof hashes);
            }
        }
    }
    return hashes[0];
}

/// The program's, in this thread. The kernel also counts the reads inside stdio, which no wrapper sees.
std::uint64_t countReads() {
    constexpr std::string_view kLabel = "syscr:";
    char lines[256];
    std::uint64_t own = 0;
    do { // the handler of the checkpoint signal can read in between
        own = ownReads();
        readText("/proc/thread-self/io", lines, sizeof lines);
    } while (ownReads() > own + 1);
    std::string_view text = lines;
    const std::size_t label = text.find(kLabel);
    if (label == std::string_view::npos) {
        return 0;
    }
    text.remove_prefix(label + kLabel.size());
    return takeNumber(text) - own;
}

} // namespace

void LoopExits::noteFirstThread() {
    const long own = kernel(SYS_gettid);
    NumberedEntries threads("/proc/self/task");
    std::size_t count = 0;
    for (int tid = threads.next(); tid >= 0 && count < threadsOfLibraries.size(); tid = threads.next()) {
        if (tid != own && tid != rank.pid) {
            threadsOfLibraries[count++] = tid;
        }
    }
    programHasThreads.store(true, std::memory_order_release);
}

void LoopExits::noteUnseenWriter() {
    if (isMainThread() && thread.depth == 0 && !thread.inLibrary) { // MPI's threads map its own segments.
        hasUnseenWriter = true;
    }
}

void LoopExits::begin(bool isPython) {
    m_hasBegun = true;
    m_isPython = isPython;
    m_statics = isPython ? 0 : hashOfStatics(); // an interpreter changes its own all the time
    m_reads = countReads();
}

bool LoopExits::exist() const {
    return hasUnseenWriter || countReads() != m_reads || (!m_isPython && hashOfStatics() != m_statics) ||
           anotherThreadCanAct() || awaitsSignal(m_isPython);
}

} // namespace stopline::preload
