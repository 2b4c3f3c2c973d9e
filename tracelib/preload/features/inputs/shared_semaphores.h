// Semaphores that other processes can post: named ones, and those in the program's shared mappings. Their
// results are inputs, so a replay never waits for one.
#pragma once

#include "tracelib/preload/base/lazy_table.h"
#include "tracelib/preload/features/inputs/input_call.h"

#include <semaphore.h>

namespace stopline::preload {

/// Keeps the named semaphores, and logs or replays the calls on all shared ones. The process has one
/// instance, `sharedSemaphores`.
class SharedSemaphores {
  public:
    enum class Use : std::uint8_t { Wait, Try, Post, Read };

    /// `call` is sem_open, and returns -1 for a failure.
    sem_t* open(const char* name, Call<> call);
    int close(sem_t* semaphore, Call<> call);

    [[nodiscard]] bool has(const sem_t* semaphore) const;
    /// Runs a call on a semaphore for which has() is true.
    int use(Use use, sem_t* semaphore, const void* caller, Call<> call, Filled filled = {});

  private:
    /// Returns null for one that is not open. A semaphore has one entry for each opening.
    [[nodiscard]] std::atomic<Word>* entryOf(const sem_t* semaphore) const;
    void add(Word address);
    /// Maps an inaccessible page in place of the live rank's mapping.
    Word placeholderFor(Word live);
    [[nodiscard]] bool lacksMemory() const;

    LazyTable<std::atomic<Word>, 1 << 16> m_named; ///< It has as many entries as a process can map.
    std::atomic<std::size_t> m_used{0};
    std::atomic<bool> m_hasPlaceholders{false};
};
extern SharedSemaphores sharedSemaphores;

} // namespace stopline::preload
