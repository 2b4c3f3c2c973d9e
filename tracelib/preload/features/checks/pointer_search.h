// Searches for the variables that point to a buffer. Heap memory has no type, but those pointers have one.
#pragma once

#include "tracelib/preload/base/unwinding.h"
#include "tracelib/preload/features/checks/memory.h"

namespace stopline::preload {

/// Fills in what the frame itself knows. Its frame address is the stack pointer of its caller.
void describeFrame(const NativeFrame& frame, trace::BufferPlace& place);

/// Writes a copy of `record` for each register, stack slot and static word that points to the buffer or to
/// the start of its block, directly or through one small heap object. It skips the frames below
/// `stackPointer`.
void logPointersTo(Word buffer, HeapBlock block, const CheckRecord& record, Word stackPointer,
                   const ProcessMemory& memory);

} // namespace stopline::preload
