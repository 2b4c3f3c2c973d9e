#include "tracelib/preload/features/threads/continuation.h"

#include "tracelib/machine/machine.h"

#include <cstring>

namespace stopline::preload {

bool Continuation::save(const void* top) {
    if (__builtin_setjmp(m_jump) != 0) {
        return true;
    }
    copyStack(top);
    asm volatile("" ::: "memory"); // this frame must outlast the copy
    return false;
}

void Continuation::copyStack(const void* top) {
    auto* begin = static_cast<std::byte*>(__builtin_frame_address(0));
    m_bytes = static_cast<std::size_t>(static_cast<const std::byte*>(top) - begin);
    m_begin = m_bytes <= sizeof m_stack ? begin : nullptr;
    m_floatState = machine::floatState();
    std::memcpy(m_stack, begin, isComplete() ? m_bytes : 0);
}

void Continuation::resume() {
    machine::setFloatState(m_floatState);
    std::memcpy(m_begin, m_stack, m_bytes);
    __builtin_longjmp(m_jump, 1);
}

} // namespace stopline::preload
