#include "tracelib/preload/features/inputs/shared_semaphores.h"

#include "tracelib/preload/base/interpose.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/features/inputs/shared_mappings.h"
#include "tracelib/preload/features/threads/thread_order.h"
#include "tracelib/preload/logs/data/data_log.h"

#include <algorithm>

namespace stopline::preload {

constinit SharedSemaphores sharedSemaphores{};

namespace {

/// A replay takes no real semaphore, so the order of posts and acquisitions keeps its threads apart.
void takeTurnAt(const sem_t* semaphore, const void* caller) {
    if (threadLog.servesProgram()) {
        const KeepErrno keep;
        const auto nothing = [] { return 0; };
        threadOrder.acquire({semaphore, caller, nothing, nothing, nothing});
    }
}

const char* functionOf(SharedSemaphores::Use use) {
    constexpr const char* kNames[] = {"sem_wait", "sem_trywait", "sem_post", "sem_getvalue"};
    return kNames[static_cast<std::size_t>(use)];
}

} // namespace

std::atomic<Word>* SharedSemaphores::entryOf(const sem_t* semaphore) const {
    if (toWord(semaphore) % toWord(machine::pageBytes()) != 0 || semaphore == nullptr) [[likely]] {
        return nullptr; // each named one has its own mapping
    }
    const auto used = m_named.entries().first(m_used.load());
    const auto found = std::ranges::find_if(
        used, [semaphore](const std::atomic<Word>& one) { return one.load() == toWord(semaphore); });
    return found != used.end() ? &*found : nullptr;
}

void SharedSemaphores::add(Word address) {
    m_named.map();
    const auto entries = m_named.entries();
    for (std::size_t i = 0; i < entries.size(); ++i) {
        if (Word unused = 0; entries[i].compare_exchange_strong(unused, address)) {
            for (std::size_t used = m_used; used <= i && !m_used.compare_exchange_weak(used, i + 1);) {
            }
            return;
        }
    }
}

Word SharedSemaphores::placeholderFor(Word live) {
    m_hasPlaceholders = true;
    const Word address = entryOf(fromWord<sem_t*>(live)) != nullptr
                             ? live
                             : kernel(SYS_mmap, live, machine::pageBytes(), PROT_NONE,
                                      MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (address < 0) {
        dataLog.replayer.end(trace::PastEnd::Failed, "has no memory for a semaphore");
    }
    return address;
}

bool SharedSemaphores::lacksMemory() const {
    return rank.replays() && (m_hasPlaceholders || rank.dataControl->descendsFromLive());
}

sem_t* SharedSemaphores::open(const char* name, Call<> call) {
    const bool byProgram = !thread.inLibrary;
    InputCall input("sem_open");
    const LibraryScope scope; // libc allocates a list of the open ones
    Word address = input.named(name).changes().needsLog(lacksMemory()).run(call);
    if (address == -1) {
        return SEM_FAILED;
    }
    address = input.replayed() ? placeholderFor(address) : address;
    if (byProgram) {
        add(address);
    }
    return fromWord<sem_t*>(address);
}

int SharedSemaphores::close(sem_t* semaphore, Call<> call) {
    const InputCall input("sem_close"); // keeps checkpoints out
    std::atomic<Word>* entry = entryOf(semaphore);
    if (entry != nullptr) {
        *entry = 0;
    }
    if (entry == nullptr || !lacksMemory()) {
        return static_cast<int>(call());
    }
    if (entryOf(semaphore) == nullptr) {
        kernel(SYS_munmap, semaphore, machine::pageBytes());
    }
    return 0;
}

bool SharedSemaphores::has(const sem_t* semaphore) const {
    return (entryOf(semaphore) != nullptr || sharedMappings.contains(semaphore)) &&
           InputCall::logHas(LogRevision::Semaphores);
}

int SharedSemaphores::use(Use use, sem_t* semaphore, const void* caller, Call<> call, Filled filled) {
    const bool isNamed = entryOf(semaphore) != nullptr;
    if (use != Use::Wait) {
        takeTurnAt(semaphore, caller);
    }
    long result = 0;
    bool replayed = false;
    {
        InputCall input(functionOf(use));
        result = input.sleeps(use == Use::Wait).needsLog(isNamed && lacksMemory()).run(call, filled);
        replayed = input.replayed();
    }
    const bool acquired = result == 0 && (use == Use::Wait || use == Use::Try);
    if (acquired) {
        takeTurnAt(semaphore, caller);
    }
    // The replay's copy of a mapping must end with the live contents.
    if (const KeepErrno keep; replayed && !isNamed && acquired) {
        STOPLINE_NEXT(sem_trywait)(semaphore);
    } else if (replayed && !isNamed && result == 0 && use == Use::Post) {
        call();
    }
    return static_cast<int>(result);
}

} // namespace stopline::preload
