// The registers of a thread that is saved in one process and restored in another.
#pragma once

#include "gdbmi/base/processor/registers.h"

#include <array>
#include <functional>
#include <string>
#include <tuple>

namespace stopline::processor {

/// The floating-point and vector registers, in the kernel's layout.
struct VectorRegisters {
    std::string bytes;      ///< The zeros at the end are left out.
    std::uint64_t size = 0; ///< The size includes those zeros. It differs between layouts.

    auto fields() { return std::tie(bytes, size); }
};

// The caller traces the thread, and has stopped it.
[[nodiscard]] VectorRegisters readVectorRegisters(int thread);
/// If the registers come from another processor, it writes only those that both have in the same place.
[[nodiscard]] bool writeVectorRegisters(int thread, const VectorRegisters& registers);

/// This processor lets programs sign their return addresses. A fork or a thread inherits the keys, but exec
/// draws new ones, with which no saved frame could return.
[[nodiscard]] bool hasPointerKeys();
// The caller traces the thread, and has stopped it.
/// Empty if the processor has no keys, or the kernel does not show them.
[[nodiscard]] std::string readPointerKeys(int thread);
/// With empty keys, the thread neither signs nor checks addresses, as on a processor without keys.
[[nodiscard]] bool writePointerKeys(int thread, const std::string& keys);

/// Returns fewer bytes where the memory ends.
using ReadMemory = std::function<std::string(Word address, std::size_t bytes)>;
/// Replaces the registers of a thread in a signal handler by those that the signal has interrupted. Returns
/// false, and changes nothing, if the handler's ucontext_t cannot be read.
bool returnToSignalContext(const ReadMemory& read, Word context, Registers& registers,
                           VectorRegisters& vectors, Word& blockedSignals);

/// Some system calls fail with EINTR after a mere stop. Returns true if it has made the kernel repeat one.
bool repeatStoppedSystemCall(Registers& registers);

/// The arguments of clone for a thread that does not run before its registers are set.
[[nodiscard]] std::array<Word, 6> cloneArguments(Word flags, Word joinWord);

} // namespace stopline::processor
