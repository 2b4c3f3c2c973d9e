// MPI leaves other bytes on the dead stack than a replay does, and they end up in unset variables and
// padding. A second replay of the verifier fills such memory with one value, which tells it from a real
// difference.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <span>

namespace stopline::preload {

/// Does that filling. The process has one instance, `unsetFill`, which does nothing until start() gives it a
/// value.
class UnsetFill {
  public:
    static constexpr std::size_t kCallStackBytes = std::size_t{64} << 10;
    static constexpr std::size_t kInitStackBytes = std::size_t{512} << 10;

    /// A value of 0 fills nothing. `heap` needs glibc's malloc.
    void start(std::uint8_t value, bool heap) {
        m_value = value;
        m_heap = heap && value != 0;
    }
    /// Fills the dead stack when this thread next returns from the library. Until then, it cannot be unwound.
    void afterCall() {
        if (m_value != 0 && m_nextBytes != 0) [[unlikely]] {
            divertReturn();
        }
    }
    /// A rank that starts inside MPI_Init has its first checkpoint there, and that call needs its return
    /// address.
    void pauseUntilInit() { m_nextBytes = 0; }
    /// MPI_Init leaves its bytes deeper in the stack than other calls.
    void enterInit() { m_nextBytes = m_value != 0 ? kInitStackBytes : kCallStackBytes; }
    /// Returns true if the data has a run of filled bytes.
    [[nodiscard]] bool shows(std::span<const std::byte> data) const;
    /// Returns true if all bytes that differ from `live` are filled. If `live` is empty, any run of them is
    /// enough.
    [[nodiscard]] bool explains(std::span<const std::byte> data, std::span<const std::byte> live) const;
    [[nodiscard]] bool fillsHeap() const { return m_heap; }
    /// Fills a block of malloc from an offset on, and returns it.
    void* block(void* memory, std::size_t from = 0) const;

  private:
    void divertReturn();

    std::atomic<std::size_t> m_nextBytes = kCallStackBytes;
    std::uint8_t m_value = 0;
    bool m_heap = false;
};
extern UnsetFill unsetFill;

/// Returns the stack pointer of the code that has called this library.
[[nodiscard]] const void* programsStack();

} // namespace stopline::preload
