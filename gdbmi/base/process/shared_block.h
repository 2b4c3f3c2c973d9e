#pragma once

#include <atomic>
#include <climits>
#include <cstdint>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::process {

inline void storeAndWake(std::atomic<std::uint32_t>& word, std::uint32_t value) {
    word.store(value);
    ::syscall(SYS_futex, &word, FUTEX_WAKE, INT_MAX, nullptr, nullptr, 0);
}

/// A zeroed control block in shared memory. Its creator owns it, and other processes open it by
/// descriptorPath(). Only a valid() block may be dereferenced.
template <typename Block>
class SharedBlock {
  public:
    explicit SharedBlock(const char* name) : m_descriptor(::memfd_create(name, MFD_CLOEXEC)) {
        if (::ftruncate(m_descriptor, sizeof(Block)) == 0) {
            m_memory = ::mmap(nullptr, sizeof(Block), PROT_READ | PROT_WRITE, MAP_SHARED, m_descriptor, 0);
        }
    }
    ~SharedBlock() {
        if (valid()) {
            ::munmap(m_memory, sizeof(Block));
        }
        ::close(m_descriptor);
    }
    SharedBlock(const SharedBlock&) = delete;
    SharedBlock& operator=(const SharedBlock&) = delete;

    [[nodiscard]] bool valid() const { return m_memory != MAP_FAILED; }
    [[nodiscard]] int descriptor() const { return m_descriptor; }
    Block* operator->() const { return static_cast<Block*>(m_memory); }
    Block& operator*() const { return *static_cast<Block*>(m_memory); }

  private:
    int m_descriptor;
    void* m_memory = MAP_FAILED;
};

} // namespace stopline::process
