// A copy of the code around a loop, which logs the loop's hits. See resources/docs/internals/conditions.md.
#pragma once

#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/flow/location.h"

#include <functional>
#include <map>
#include <optional>

namespace stopline::seek {

/// The two values that are logged at an instruction.
struct Sample {
    /// A location in a vector register. Zero means the instruction's memory operand.
    flow::Location before = 0;
    flow::Location after = 0; ///< in a vector register
    std::uint64_t size = 0;   ///< 4 or 8

    friend bool operator==(const Sample&, const Sample&) = default;
};

struct LoggedHit {
    static constexpr Address kWrite = Address{1} << 63;

    /// The address of the code. For a write, it is kWrite plus the address after the store.
    Address place = 0;
    std::uint64_t before = 0;
    std::uint64_t after = 0; ///< For a write, it has the watched bytes.

    [[nodiscard]] bool isWrite() const { return place >= kWrite; }
};

/// It stands at the start of the log, and the hits follow it.
struct LogHeader {
    std::uint64_t room = 0;     ///< The log has room for so many further hits.
    std::uint64_t goalRoom = 0; ///< So many further hits of the goal are allowed.
    Address last = 0;           ///< The address of the latest hit. At first it is that of `unused`.
    std::uint64_t saved[3] = {};
    std::uint64_t vector[8] = {};
    LoggedHit unused = {};
};

struct LoggedTriggers {
    std::map<Address, Sample> samples = {};
    std::optional<Trigger> write = {};
    std::optional<Trigger> goal = {};      ///< code or `write`; it has a limit of its own
    std::vector<Trigger> otherWrites = {}; ///< the thread leaves the copy before them

    friend bool operator==(const LoggedTriggers&, const LoggedTriggers&) = default;
};

/// The thread leaves it by a trap, before each instruction that has no copy, and when the log is full.
/// The program's stack and registers are as without the copy.
struct LoopCopy {
    std::string code;
    /// By the program's addresses. A thread that enters there does not log that hit.
    std::map<Address, Address> entries;
    /// The program's address for a thread that has trapped or faulted here.
    std::map<Address, Address> originals;
    /// The program's address for a thread that stands between two instructions, and has not logged the
    /// second.
    std::map<Address, Address> boundaries;
};

struct CopyRequest {
    Address start = 0;
    Address origin = 0; ///< of the copy
    Address log = 0;
    LoggedTriggers logged;
    /// The probe's memory without breakpoints.
    std::function<std::string(Address address, std::uint64_t size)> read;
    /// Is asked for each instruction but the sampled ones.
    std::function<bool(Address)> mayCopy;
};

/// Returns nothing if the start cannot be copied. Any thread may call it.
using LoopCopier = std::function<std::optional<LoopCopy>(const CopyRequest&)>;

} // namespace stopline::seek
