#include "gdbmi/debuginfo/mapping_guard.h"

#include <array>
#include <atomic>
#include <csignal>
#include <cstdint>
#include <mutex>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::debuginfo {

namespace {

struct GuardedRange {
    std::atomic<std::uintptr_t> begin;
    std::atomic<std::size_t> bytes; ///< 0: the slot is free
};

std::array<GuardedRange, 256> guardedRanges;
std::mutex guardLock; ///< for all but the handler
struct sigaction earlierBusAction;
std::uintptr_t guardedPageBytes = 0;

void onBusError(int signal, siginfo_t* info, void* context) {
    const auto address = reinterpret_cast<std::uintptr_t>(info->si_addr);
    for (const GuardedRange& range : guardedRanges) {
        if (const std::size_t bytes = range.bytes;
            info->si_code == BUS_ADRERR && address - range.begin < bytes &&
            ::mmap(static_cast<char*>(info->si_addr) - address % guardedPageBytes, guardedPageBytes,
                   PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) != MAP_FAILED) {
            return;
        }
    }
    if ((earlierBusAction.sa_flags & SA_SIGINFO) != 0) {
        earlierBusAction.sa_sigaction(signal, info, context);
    } else {
        ::sigaction(signal, &earlierBusAction, nullptr);
        std::raise(signal);
    }
}

} // namespace

MappingGuard::MappingGuard(const void* begin, std::size_t bytes) {
    renewHandler();
    const std::lock_guard lock(guardLock);
    for (std::size_t i = 0; i < guardedRanges.size() && m_slot < 0; ++i) {
        if (guardedRanges[i].bytes == 0) {
            guardedRanges[i].begin = reinterpret_cast<std::uintptr_t>(begin);
            guardedRanges[i].bytes = bytes;
            m_slot = static_cast<int>(i);
        }
    }
}

MappingGuard::~MappingGuard() {
    if (isActive()) {
        guardedRanges[static_cast<std::size_t>(m_slot)].bytes = 0;
    }
}

void MappingGuard::renewHandler() {
    const std::lock_guard lock(guardLock);
    struct sigaction action = {};
    if (::sigaction(SIGBUS, nullptr, &action) == 0 && action.sa_sigaction != onBusError) {
        earlierBusAction = action;
        guardedPageBytes = static_cast<std::uintptr_t>(::sysconf(_SC_PAGESIZE));
        action.sa_sigaction = onBusError;
        action.sa_flags = SA_SIGINFO | SA_RESTART;
        ::sigaction(SIGBUS, &action, nullptr);
    }
}

} // namespace stopline::debuginfo
