// Walks the calling thread's stack with libgcc's unwinder.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/base/kernel.h"

struct _Unwind_Context; // NOLINT(bugprone-reserved-identifier): libgcc's

namespace stopline::preload {

struct NativeFrame {
    Word returnAddress; ///< For an interrupted frame, this is one past its current address.
    Word stackPointer;
    bool interrupted;
    _Unwind_Context* context;

    /// Returns a register that calls preserve, by its DWARF number.
    [[nodiscard]] Word savedRegister(int number) const;
};

/// Visits the frames of this thread from the inside out, until `visit` returns false or the stack is damaged.
void forEachFrame(Call<const NativeFrame&> visit);

} // namespace stopline::preload
