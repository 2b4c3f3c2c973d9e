// The code that evaluates a breakpoint's condition in the rank. The folder of the processor implements this
// file. See resources/docs/internals/conditions.md.
#pragma once

#include "replay/seeker/mechanisms/probe/filter_stub.h"

#include <map>

namespace stopline::condition {

using Address = std::uint64_t;

/// The address of a breakpoint, and the code around it.
struct Site {
    Address address = 0;
    std::map<Address, std::string> function; ///< its parts by their addresses
    /// Reads memory. The result is shorter where the memory ends.
    std::function<std::string(Address address, std::uint64_t size)> read;
};

/// How to take a thread out of a stub. It holds from `begin` to the next stage.
struct Stage {
    enum class Saved : std::uint8_t { Nothing, Flags, General, Vectors }; ///< each includes the earlier ones
    Address begin = 0;
    Address pc = 0;               ///< of the thread without the stub
    std::uint64_t stack = 0;      ///< bytes by which the stack pointer is too low
    Saved saved = Saved::Nothing; ///< the registers whose values are on the stack
    bool counted = false;         ///< the thread has decremented the counter, but has not passed the site
    bool displaced = false;       ///< the instruction is the program's, and so are its faults
};

struct Stub {
    std::string code;
    std::string jump; ///< replaces the first bytes at the site
    Address end = 0;  ///< of the displaced instructions
    std::vector<Stage> stages;
    /// Both can be overwritten with no-ops while threads are in them. The stub then never stops a thread.
    std::pair<Address, Address> evaluation;
    Address trap = 0;
};

/// The stub traps if the condition holds, and traps or faults if it fails. Otherwise it runs the instructions
/// that the jump displaces. With a `counter`, it passes as many true hits as that word says. Throws
/// Unsupported.
[[nodiscard]] Stub writeStub(const Site& site, const expression::Term& condition, Address origin,
                             Address counter);
/// Writes the stub of a probe's filter. Throws Unsupported.
[[nodiscard]] seek::FilterStub writeFilterStub(const Site& site, const seek::FilterRequest& request);

} // namespace stopline::condition
