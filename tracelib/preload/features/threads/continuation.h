#pragma once

#include <cstddef>
#include <cstdint>

namespace stopline::preload {

/// A point in a thread to which it can return although the frames around it have been left or changed. A
/// CallTurn::Suspension owns it.
class Continuation {
  public:
    /// Keeps the stack up to `top`, a STOPLINE_FRAME_TOP(). Returns false, and true again after resume().
    [[gnu::noinline]] bool save(const void* top);
    /// Returns false if the frames were too large.
    [[nodiscard]] bool isComplete() const { return m_begin != nullptr; }
    /// The frame at `top` must still exist, and the caller must run below the kept ones.
    [[noreturn, gnu::noinline]] void resume();

  private:
    [[gnu::noinline]] void copyStack(const void* top);

    void* m_jump[5];
    std::uint64_t m_floatState;
    std::byte* m_begin;
    std::size_t m_bytes;
    std::byte m_stack[4096];
};

} // namespace stopline::preload
