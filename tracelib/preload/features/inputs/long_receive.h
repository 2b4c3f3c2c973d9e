#pragma once

#include <atomic>
#include <cstddef>
#include <sys/socket.h>

namespace stopline::preload {

/// Counts a large receive from a socket, and lives on the stack as long as that call. With MSG_WAITALL, the
/// kernel goes on filling the buffer while a pause holds the thread, and each of those pages would be copied
/// for the fork.
class LongReceive {
  public:
    LongReceive(std::size_t bytes, int flags) : m_counts((flags & MSG_WAITALL) != 0 && bytes > kMostBytes) {
        if (m_counts) {
            ++count();
        }
    }
    ~LongReceive() {
        if (m_counts) {
            --count();
        }
    }
    LongReceive(const LongReceive&) = delete;
    LongReceive& operator=(const LongReceive&) = delete;

    [[nodiscard]] static bool isAnyUnderWay() { return count().load() != 0; }

  private:
    static constexpr std::size_t kMostBytes = std::size_t{4} << 20;

    static std::atomic<int>& count() {
        static constinit std::atomic<int> receives{0};
        return receives;
    }

    bool m_counts;
};

} // namespace stopline::preload
