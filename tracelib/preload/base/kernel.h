// System calls that bypass libc, the interposed functions and the filter of a past process.
#pragma once

#include "tracelib/machine/machine.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <sys/syscall.h>
#include <type_traits>

namespace stopline::preload {

/// An argument of a function: an integer, a pointer or a handle.
using Word = std::intptr_t;

template <typename T>
Word toWord(T value) {
    if constexpr (std::is_pointer_v<T>) {
        return reinterpret_cast<Word>(value);
    } else {
        return static_cast<Word>(value);
    }
}
template <typename T>
T fromWord(Word word) {
    if constexpr (std::is_pointer_v<T>) {
        return reinterpret_cast<T>(word);
    } else {
        return static_cast<T>(word);
    }
}

/// Returns -errno on failure and leaves errno alone.
template <typename... Arguments>
long kernel(long number, Arguments... arguments) {
    return stoplineSystemCall(number, toWord(arguments)...);
}

/// Maps a file far from the program's memory, so that the program's own mappings keep their addresses.
void* mapAside(long descriptor, std::size_t bytes, int protection);
/// Returns 0 or an errno.
int writeFully(long descriptor, const void* bytes, std::size_t size, std::uint64_t position);
/// Reads the start of a file as a terminated string, which is empty on failure.
void readText(const char* path, char* text, std::size_t capacity);
/// Reads CLOCK_MONOTONIC, or another clock, in nanoseconds.
std::int64_t kernelTime(int clock = 1);

/// Lists the numeric entries of a directory in /proc. It owns the directory's descriptor, and allocates
/// nothing.
class NumberedEntries {
  public:
    explicit NumberedEntries(const char* path);
    ~NumberedEntries();
    NumberedEntries(const NumberedEntries&) = delete;
    NumberedEntries& operator=(const NumberedEntries&) = delete;

    /// The result is negative if the directory could not be opened.
    [[nodiscard]] long descriptor() const { return m_descriptor; }
    /// Returns -1 after the last entry.
    int next();

  private:
    long m_descriptor;
    long m_size = 0;
    long m_used = 0;
    alignas(8) char m_buffer[1024] = {};
};

void futexWake(std::atomic<std::uint32_t>& word);
/// Waits while `word` is `value`, at most `timeoutNs`.
void futexWait(std::atomic<std::uint32_t>& word, std::uint32_t value, std::int64_t timeoutNs);

} // namespace stopline::preload
