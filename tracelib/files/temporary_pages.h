// Working memory for code inside the user's program, which may use neither malloc nor much of a thread's
// stack.
#pragma once

#include <cstddef>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::files {

/// Owns zeroed memory that comes straight from the kernel. Signal handlers may use it.
class TemporaryPages {
  public:
    TemporaryPages() = default;
    explicit TemporaryPages(std::size_t bytes) { map(bytes); }
    ~TemporaryPages() {
        if (m_data != nullptr) {
            syscall(SYS_munmap, m_data, m_bytes);
        }
    }
    TemporaryPages(const TemporaryPages&) = delete;
    TemporaryPages& operator=(const TemporaryPages&) = delete;

    /// The object must have no memory yet. Returns false and sets errno on failure.
    bool map(std::size_t bytes) {
        const long address = syscall(SYS_mmap, nullptr, bytes, long{PROT_READ | PROT_WRITE},
                                     long{MAP_PRIVATE | MAP_ANONYMOUS}, -1L, 0L);
        m_data = address == -1 ? nullptr : reinterpret_cast<char*>(address);
        m_bytes = bytes;
        return m_data != nullptr;
    }
    /// Returns null without memory.
    [[nodiscard]] char* data() const { return m_data; }

  private:
    char* m_data = nullptr;
    std::size_t m_bytes = 0;
};

} // namespace stopline::files
