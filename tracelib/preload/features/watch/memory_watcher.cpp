#include "tracelib/preload/features/watch/memory_watcher.h"

#include "tracelib/machine/atomic_detour.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/features/watch/hit_log.h"
#include "tracelib/preload/features/watch/protected_pages.h"
#include "tracelib/preload/features/watch/watch_calls.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"

#include <cstdlib>
#include <fcntl.h>
#include <linux/futex.h>
#include <new>
#include <utility>

namespace stopline::preload {

constinit MemoryWatcher* memoryWatcher = nullptr;

namespace {

using trace::Watch;
using trace::WatchGroup;
using trace::WatchHeader;

struct WatchedThread {
    bool inCall;
    bool wantsUpdate;
    std::uint64_t staleAt; ///< the generation of the last fault that no watch explained
    /// Open for the instruction that is being stepped. A gather can need many.
    std::uint64_t stepPages[32];
    std::size_t stepPageCount;
};
constinit thread_local WatchedThread watched __attribute__((tls_model("initial-exec"))){};

/// Unlike SpinGuard it avoids libc, whose lazy binding may read protected pages.
class WatchLock {
  public:
    WatchLock() {
        while (taken().exchange(true, std::memory_order_acquire)) {
            kernel(SYS_sched_yield);
        }
    }
    ~WatchLock() { taken().store(false, std::memory_order_release); }
    WatchLock(const WatchLock&) = delete;
    WatchLock& operator=(const WatchLock&) = delete;

  private:
    static std::atomic<bool>& taken() {
        static constinit std::atomic<bool> flag{false};
        return flag;
    }
};

/// The stack grows from its lowest page and inherits that page's protection.
__attribute__((noinline)) void extendStack() {
    volatile char room[4 * machine::kSmallestPageBytes];
    room[0] = 0;
    asm volatile("" : : "r"(room) : "memory");
}

} // namespace

/// Its state changes only in signal handlers. Those run on their own stack, because the program's may be
/// protected.
class MemoryWatcher {
  public:
    explicit MemoryWatcher(WatchHeader* file) : m_file(file) { m_hits.open(m_file); }

    void callEnds(std::span<const Word> arguments, std::uint64_t event) {
        WatchHeader& header = *m_file.header;
        for (; m_nextAnchor < m_file.anchors.size() && m_file.anchors[m_nextAnchor].event <= event;
             ++m_nextAnchor) {
            trace::WatchAnchor& anchor = m_file.anchors[m_nextAnchor];
            const Word value = arguments[anchor.argument % arguments.size()];
            anchor.address = anchor.indirect ? *fromWord<const Word*>(value) : value;
        }
        header.event = event;
        ++header.progress;
        if (event >= m_nextChange || m_openedCount != 0) {
            extendStack();
            watched.wantsUpdate = true;
            machine::trap();
        }
        watched.inCall = false;
    }

    /// False if the fault is the program's own.
    bool onFault(Word address, void* context) {
        const WatchLock lock;
        const AddressRange page = AddressRange{std::uint64_t(address), 1}.wholePages();
        const bool fetches = machine::faultOf(context) == machine::Fault::Fetch;
        if (fetches) {
            m_pages.allowExecution();
        }
        if (!m_pages.concerns(page)) { // another thread may just have ended the watch
            if (fetches) {
                m_pages.open(page);
            }
            return std::exchange(watched.staleAt, m_generation) != m_generation;
        }
        ++m_file.header->progress;
        if (watched.inCall) {
            m_opened[m_openedCount++ % std::size(m_opened)] = page.begin;
        } else {
            if (!fetches) {
                const bool stores = machine::faultOf(context) == machine::Fault::Store;
                examine({address, machine::siteOfInstruction(machine::placeOf(context).instruction), stores},
                        page);
            }
            watched.stepPages[watched.stepPageCount++ % std::size(watched.stepPages)] = page.begin;
            machine::setSingleStep(context, true);
        }
        for (const std::uint64_t earlier : stepPages()) {
            if (earlier != page.begin) {
                m_pages.open({earlier, machine::pageBytes()});
            }
        }
        m_pages.open(page);
        return true;
    }

    /// False if the trap is the program's own.
    bool onTrap(void* context) {
        const WatchLock lock;
        if (watched.stepPageCount != 0) {
            machine::setSingleStep(context, false);
            for (const std::uint64_t page : stepPages()) {
                m_pages.protect({page, machine::pageBytes()});
            }
            watched.stepPageCount = 0;
            return true;
        }
        if (watched.wantsUpdate) {
            update(m_file.header->event);
        }
        return std::exchange(watched.wantsUpdate, false);
    }

    long onSystemCall(long number, const machine::SystemCallArguments& a) {
        const auto perform = [&] {
            return stoplineUnfilteredCall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
        };
        // These would stop short at a protected page instead of failing.
        const bool copies =
            number == SYS_read || number == SYS_write || number == SYS_pread64 || number == SYS_pwrite64;
        const auto isProtected = [&] {
            const WatchLock lock;
            return m_pages.concerns({std::uint64_t(a[1]), std::uint64_t(a[2])});
        };
        long result = copies && isProtected() ? -EFAULT : perform();
        if (result != -EFAULT) {
            return result;
        }
        // An idle thread must not keep the pages open. Its caller has to expect spurious wake-ups anyway.
        const long operation = a[1] & FUTEX_CMD_MASK;
        if (number == SYS_futex && (operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) && a[3] == 0) {
            const timespec pause{0, 1'000'000};
            stoplineUnfilteredCall(SYS_nanosleep, toWord(&pause));
            return 0;
        }
        {
            const WatchLock lock;
            ++m_generation;
            m_pages.suspend();
        }
        result = perform();
        const WatchLock lock;
        m_pages.resume();
        return result;
    }

  private:
    using Active = ProtectedPages::Active;

    static std::span<const std::uint64_t> stepPages() {
        return {watched.stepPages, std::min(watched.stepPageCount, std::size(watched.stepPages))};
    }
    [[nodiscard]] WatchGroup& groupOf(const Watch& watch) const { return m_file.groups[watch.group]; }
    [[nodiscard]] bool isSpent(const Watch& watch) const {
        return groupOf(watch).faults >= WatchGroup::kMostFaults ||
               groupOf(watch).hits >= WatchGroup::kMostHits;
    }
    void noteSkipped(const Watch& watch) const {
        if (WatchGroup& group = groupOf(watch); group.skippedAt == 0) {
            group.skippedAt = m_file.header->event;
        }
    }

    /// A watch ends with its first hit.
    void examine(const FaultedAccess& access, AddressRange page) {
        const auto hitByte = [&](const Active& one) {
            return access.store || one.watch->loads ? m_hits.firstByte(access, one.region) : 0;
        };
        bool hit = false;
        bool spent = false;
        const WatchGroup* charged = nullptr;
        for (const Active& one : m_pages.active()) {
            if (!ProtectedPages::touches(one.region, page) || (!access.store && !one.watch->loads)) {
                continue;
            }
            WatchGroup& group = groupOf(*one.watch);
            if (const Word byte = hitByte(one)) {
                if (!std::exchange(hit, true)) {
                    m_pages.suspend();
                }
                m_hits.add(access, *one.watch, byte);
                ++group.hits;
            } else if (std::exchange(charged, &group) != &group &&
                       ++group.faults >= WatchGroup::kMostFaults) {
                noteSkipped(*one.watch);
                spent = true;
            }
        }
        if (hit || spent) {
            ++m_generation;
            m_pages.removeIf([&](const Active& one) { return hitByte(one) != 0 || isSpent(*one.watch); });
        }
        if (hit) {
            m_pages.resume();
        }
    }

    void update(std::uint64_t event) {
        ++m_generation;
        m_pages.removeIf([event](const Active& one) { return one.watch->to <= event; });
        if (m_openedCount > std::size(m_opened)) {
            m_pages.suspend();
            m_pages.resume();
        } else {
            for (const std::uint64_t page : std::span(m_opened, m_openedCount)) {
                m_pages.protect({page, machine::pageBytes()});
            }
        }
        m_openedCount = 0;
        for (; m_nextWatch < m_file.watches.size() && m_file.watches[m_nextWatch].from <= event;
             ++m_nextWatch) {
            const Watch& watch = m_file.watches[m_nextWatch];
            trace::Region region = watch.region;
            region.begin += m_file.anchors[watch.anchor].address;
            if (watch.to > event && !isSpent(watch) && !m_pages.add({region, &watch})) {
                noteSkipped(watch);
            }
        }
        m_nextChange = m_nextWatch < m_file.watches.size() ? m_file.watches[m_nextWatch].from : UINT64_MAX;
        for (const Active& one : m_pages.active()) {
            m_nextChange = std::min(m_nextChange, one.watch->to);
        }
        if (m_nextChange == UINT64_MAX) {
            m_file.header->state = WatchHeader::State::Done;
            kernel(SYS_exit_group, 0);
        }
    }

    trace::WatchTables m_file;
    ProtectedPages m_pages;
    HitLog m_hits;
    std::size_t m_nextAnchor = 0;
    std::size_t m_nextWatch = 0;
    std::uint64_t m_nextChange = 0;  ///< the next event at which a watch begins or ends
    std::uint64_t m_generation = 1;  ///< grows when protections are lifted
    std::uint64_t m_opened[64] = {}; ///< pages that the replay of the current call has touched
    std::size_t m_openedCount = 0;
};

namespace {

void onWatchFault(int number, siginfo_t* info, void* context) {
    if (info->si_code != SEGV_ACCERR || !memoryWatcher->onFault(toWord(info->si_addr), context)) {
        rank.signals.forward(number, info, context);
    }
}

void onWatchTrap(int number, siginfo_t* info, void* context) {
    if (!memoryWatcher->onTrap(context)) {
        rank.signals.forward(number, info, context);
    }
}

long performWatchedCall(long number, void* context) {
    const machine::SystemCallArguments a = machine::systemCallArguments(context);
    if (number == SYS_rt_sigprocmask) {
        return rank.signals.changeMask(int(a[0]), fromWord<const SignalMask*>(a[1]),
                                       fromWord<SignalMask*>(a[2]), maskAfterHandler(context));
    }
    if (number != SYS_rt_sigaction) {
        return memoryWatcher->onSystemCall(number, a);
    }
    // Through copies, because the kernel cannot use protected pages.
    const SignalAction action = a[1] != 0 ? *fromWord<const SignalAction*>(a[1]) : SignalAction{};
    SignalAction old{};
    const long result = rank.signals.setAction(int(a[0]), a[1] != 0 ? &action : nullptr, &old);
    if (a[2] != 0) {
        *fromWord<SignalAction*>(a[2]) = old;
    }
    return result;
}

void onWatchedSystemCall(int number, siginfo_t* info, void* context) {
    if (info->si_code <= 0) { // sent by a process
        rank.signals.forward(number, info, context);
    } else {
        machine::setSystemCallResult(context, performWatchedCall(info->si_syscall, context));
    }
}

void reserveOnOwnStack(int number, ProgramSignals::Handler handler) {
    rank.signals.reserve(number, handler, number != SIGSYS);
    SignalAction action{};
    kernel(SYS_rt_sigaction, number, 0, &action, sizeof(SignalMask));
    action.flags |= SA_ONSTACK;
    action.mask &= ~(SignalMask{1} << (SIGSYS - 1));
    kernel(SYS_rt_sigaction, number, &action, 0, sizeof(SignalMask));
}

} // namespace

WatchHeader* mapWatchFile(long file) {
    const long bytes = kernel(SYS_lseek, file, 0, SEEK_END);
    auto* header =
        bytes < long{sizeof(WatchHeader)}
            ? nullptr
            : static_cast<WatchHeader*>(mapAside(file, std::size_t(bytes), PROT_READ | PROT_WRITE));
    kernel(SYS_close, file);
    const bool fits =
        header != nullptr && header->version == WatchHeader::kVersion && long(header->fileBytes()) == bytes;
    return fits ? header : nullptr;
}

bool watchAccesses(WatchHeader* file) {
    constexpr std::size_t kStackBytes = std::size_t{256} << 10;
    if (!machine::kStepsInHandlers) {
        return false;
    }
    void* pages = takePages(sizeof(MemoryWatcher));
    const stack_t stack{takePages(kStackBytes), 0, kStackBytes};
    if (pages == nullptr || stack.ss_sp == nullptr || kernel(SYS_sigaltstack, &stack, 0) != 0) {
        return false;
    }
    memoryWatcher = new (pages) MemoryWatcher(file);
    reserveOnOwnStack(SIGSEGV, onWatchFault);
    reserveOnOwnStack(SIGTRAP, onWatchTrap);
    return true;
}

void startWatching() {
    const char* path = std::getenv(trace::kWatchVariable);
    WatchHeader* file = path != nullptr ? mapWatchFile(openAgentFile(path, O_RDWR | O_CLOEXEC)) : nullptr;
    if (file == nullptr) {
        return;
    }
    reserveOnOwnStack(SIGSYS, onWatchedSystemCall);
    if (watchAccesses(file) && trapCallsWithPointers()) {
        file->state = WatchHeader::State::Watching;
        return;
    }
    file->state = WatchHeader::State::Refused;
    kernel(SYS_exit_group, 0);
}

void watchedCallBegins() {
    watched.inCall = true;
}

void watchedCallEnds(std::span<const Word> arguments, std::uint64_t event) {
    memoryWatcher->callEnds(arguments, event);
}

} // namespace stopline::preload
