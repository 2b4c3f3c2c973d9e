#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/process_image.h"
#include "replay/protocol/mark.h"
#include "replay/protocol/peek_protocol.h"

namespace stopline::peek {

struct SourceFrame {
    Frame shown;
    debuginfo::FrameState state;
    bool hasAllRegisters = false; ///< the general ones; otherwise only those that calls preserve
};

/// The value of a variable, member or element that is an integer, a real number or a truth value, as gdb
/// prints it. Empty for anything else, and wherever gdb's answer could be another one.
[[nodiscard]] std::string plainValue(debuginfo::ProcessImage& image, const process::ProcessMemory& memory,
                                     const SourceFrame& frame, const std::string& text);

} // namespace stopline::peek
