// Writing to a file of the data log, for the library and the agent. Writes normally go to the page cache.
// Where new pages cost more than the disk does, whole pages go straight to the disk instead.
#pragma once

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::trace {

/// A direct write needs an address and a file offset that are multiples of this.
inline constexpr std::uint64_t kDirectAlignment = 4096;

/// Chooses between the two ways from the times of earlier writes. It is part of a StreamRing in zeroed shared
/// memory, where the library and the agent both update it.
class WriteRoute {
  public:
    /// Smaller writes are neither timed nor direct.
    static constexpr std::uint64_t kLeastBytes = 64 << 10;

    [[nodiscard]] bool isDirect() const {
        return m_slowWrites.load() >= kSlowWrites && m_lateNs.load() < kMostLateNs;
    }
    /// New pages are slow in virtual machines whose host supplies memory on first use.
    void noteCached(std::uint64_t bytes, std::int64_t processorNs) {
        if (processorNs > kNsPerByte * static_cast<std::int64_t>(bytes)) {
            ++m_slowWrites;
        }
    }
    /// A disk that falls too far behind is not tried again.
    void noteDirect(std::uint64_t bytes, std::int64_t elapsedNs) {
        const std::int64_t late = elapsedNs - 2 * kNsPerByte * static_cast<std::int64_t>(bytes);
        if (late > 0 || (isDirect() && m_lateNs.load() > -kMostLateNs)) {
            m_lateNs += late;
        }
    }
    /// Call it for data in huge pages.
    void preferDirect() { m_slowWrites.store(kSlowWrites); }
    void refuseDirect() { m_lateNs.store(kMostLateNs); }

  private:
    static constexpr std::int64_t kNsPerByte = 1;
    static constexpr std::uint32_t kSlowWrites = 3;
    static constexpr std::int64_t kMostLateNs = 200'000'000;

    std::atomic<std::uint32_t> m_slowWrites;
    std::atomic<std::int64_t> m_lateNs;
};

/// Writes to one file by the way that its WriteRoute chooses. It owns neither the descriptor nor the route.
/// `Kernel` makes a system call, and returns its result or the negated errno. No other thread may use the
/// descriptor meanwhile.
template <typename Kernel>
class LogOutput {
  public:
    LogOutput(long file, WriteRoute& route, Kernel kernel) : m_file(file), m_route(route), m_kernel(kernel) {}

    /// Returns 0 or an errno.
    int write(const std::byte* bytes, std::uint64_t size, std::uint64_t offset) {
        constexpr std::uint64_t kCachedPiece = 512 << 10; // so that a large message can change the route
        for (const std::uint64_t end = offset + size; offset < end;) {
            const std::uint64_t rest = end - offset;
            const std::uint64_t toBoundary = -offset % kDirectAlignment;
            const bool direct = rest >= WriteRoute::kLeastBytes && m_route.isDirect() &&
                                (reinterpret_cast<std::uintptr_t>(bytes) - offset) % kDirectAlignment == 0;
            long written = 0;
            if (!direct) {
                written = writeCached(bytes, std::min(rest, kCachedPiece), offset);
            } else if (toBoundary != 0) {
                written = writeCached(bytes, toBoundary, offset);
            } else {
                written = writeDirectly(bytes, rest - rest % kDirectAlignment, offset);
            }
            if (written > 0) {
                bytes += written;
                offset += static_cast<std::uint64_t>(written);
            } else if (written != -EINTR) {
                return written == 0 ? ENOSPC : static_cast<int>(-written);
            }
        }
        return 0;
    }

  private:
    std::int64_t now(clockid_t clock) {
        timespec time{};
        m_kernel(SYS_clock_gettime, clock, &time);
        return time.tv_sec * 1'000'000'000 + time.tv_nsec;
    }

    long writeCached(const std::byte* bytes, std::uint64_t size, std::uint64_t offset) {
        if (size < WriteRoute::kLeastBytes) {
            return m_kernel(SYS_pwrite64, m_file, bytes, size, offset);
        }
        const std::int64_t begin = now(CLOCK_THREAD_CPUTIME_ID);
        const long written = m_kernel(SYS_pwrite64, m_file, bytes, size, offset);
        m_route.noteCached(size, now(CLOCK_THREAD_CPUTIME_ID) - begin);
        return written;
    }

    long writeDirectly(const std::byte* bytes, std::uint64_t size, std::uint64_t offset) {
        // Before the end of the file, a reader may have brought the range into the page cache.
        if (const long end = m_kernel(SYS_lseek, m_file, 0L, SEEK_END); end > static_cast<long>(offset)) {
            return writeCached(bytes, std::min(size, static_cast<std::uint64_t>(end) - offset), offset);
        }
        const std::int64_t begin = now(CLOCK_MONOTONIC);
        long written = m_kernel(SYS_fcntl, m_file, F_SETFL, O_DIRECT);
        if (written == 0) {
            written = m_kernel(SYS_pwrite64, m_file, bytes, size, offset);
            m_kernel(SYS_fcntl, m_file, F_SETFL, 0);
        }
        m_route.noteDirect(size, now(CLOCK_MONOTONIC) - begin);
        if (written > 0 || written == -EINTR) {
            return written;
        }
        m_route.refuseDirect(); // the file system or this kind of memory may not allow it
        return writeCached(bytes, size, offset);
    }

    long m_file;
    WriteRoute& m_route;
    Kernel m_kernel;
};

} // namespace stopline::trace
