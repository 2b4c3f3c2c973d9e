#include "tracelib/preload/base/kernel.h"

#include "tracelib/preload/base/own_reads.h"

#include "tracelib/preload/base/aside.h"

#include <cerrno>
#include <climits>
#include <cstdlib>
#include <ctime>
#include <dirent.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::preload {

void* mapAside(long descriptor, std::size_t bytes, int protection) {
    const int flags = descriptor < 0 ? MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE : MAP_SHARED;
    const long address = kernel(SYS_mmap, asideAddress(bytes), bytes, protection, flags, descriptor, 0);
    return address < 0 ? nullptr : fromWord<void*>(address);
}

int writeFully(long descriptor, const void* bytes, std::size_t size, std::uint64_t position) {
    for (std::size_t done = 0; done < size;) {
        const long written = kernel(SYS_pwrite64, descriptor, static_cast<const char*>(bytes) + done,
                                    size - done, position + done);
        if (written > 0) {
            done += static_cast<std::size_t>(written);
        } else if (written != -EINTR) {
            return written == 0 ? ENOSPC : static_cast<int>(-written);
        }
    }
    return 0;
}

void readText(const char* path, char* text, std::size_t capacity) {
    const long descriptor = kernel(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    const long size = kernel(SYS_read, descriptor, text, capacity - 1);
    if (descriptor >= 0) {
        noteOwnRead();
    }
    kernel(SYS_close, descriptor);
    text[size > 0 ? size : 0] = '\0';
}

std::int64_t kernelTime(int clock) {
    timespec now{};
    kernel(SYS_clock_gettime, clock, &now);
    return now.tv_sec * 1'000'000'000 + now.tv_nsec;
}

NumberedEntries::NumberedEntries(const char* path)
    : m_descriptor(kernel(SYS_openat, AT_FDCWD, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {}

NumberedEntries::~NumberedEntries() {
    kernel(SYS_close, m_descriptor);
}

int NumberedEntries::next() {
    while (true) {
        if (m_used >= m_size) {
            m_used = 0;
            m_size = kernel(SYS_getdents64, m_descriptor, m_buffer, sizeof m_buffer);
            if (m_size <= 0) {
                return -1;
            }
        }
        const auto* entry = reinterpret_cast<const dirent64*>(m_buffer + m_used);
        m_used += entry->d_reclen;
        if (entry->d_name[0] != '.') {
            return static_cast<int>(std::strtol(entry->d_name, nullptr, 10));
        }
    }
}

void futexWake(std::atomic<std::uint32_t>& word) {
    syscall(SYS_futex, &word, FUTEX_WAKE, INT_MAX, nullptr, nullptr, 0);
}

void futexWait(std::atomic<std::uint32_t>& word, std::uint32_t value, std::int64_t timeoutNs) {
    const timespec timeout{static_cast<time_t>(timeoutNs / 1'000'000'000),
                           static_cast<long>(timeoutNs % 1'000'000'000)};
    syscall(SYS_futex, &word, FUTEX_WAIT, value, &timeout, nullptr, 0);
}

} // namespace stopline::preload
