// The Python interpreter of another process, as far as the seeker has to know it.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"
#include "tracelib/format/control/python_control.h"

#include <cstring>
#include <optional>

namespace stopline::seek {

/// A member of trace::PythonControl; zero if the process has none.
template <typename T>
[[nodiscard]] T readControl(const process::ProcessMemory& memory, std::size_t offset) {
    T value{};
    const std::string bytes = memory.read(trace::kPythonControlAddress + offset, sizeof value);
    std::memcpy(&value, bytes.data(), bytes.size());
    return value;
}

[[nodiscard]] bool runsPython(const process::ProcessMemory& memory);

struct PythonFrame {
    Address address = 0;
    std::uint64_t bytes = 0; ///< up to the end of its variables
    std::uint32_t firstLine = 0;
};
/// Returns the frames of the main thread, outermost first.
[[nodiscard]] std::vector<PythonFrame> pythonFramesOf(const process::ProcessMemory& memory);

/// A pointer into a block of Python's allocator for small objects.
struct SmallBlock {
    std::uint64_t before = 0; ///< This and `after` count the bytes of the block on each side of the pointer.
    std::uint64_t after = 0;
    friend bool operator==(const SmallBlock&, const SmallBlock&) = default;
};
[[nodiscard]] std::optional<SmallBlock> smallBlockAt(const process::ProcessMemory& memory, Address pointer);

} // namespace stopline::seek
