// What the agent, the seekers and the library share about a replay in another build of the program.
#pragma once

#include "tracelib/format/logs/data_log.h"

namespace stopline::trace {

/// This variable is set for such a replay. Its value has a "NAME=OFFSET," for each predefined MPI object that
/// either program contains. The offset is that in the job's program, or 0 if the job uses the MPI library's
/// own object.
inline constexpr const char* kOtherBuildVariable = "STOPLINE_OTHER_BUILD";

/// The start of a message that the other build sends with other contents. That build's bytes follow, and then
/// those of the job's program. Both are padded to 8.
struct SendSample {
    std::uint64_t call;
    std::uint64_t event;  ///< This is the rank's event after the call.
    std::uint64_t series; ///< It is equal for messages of one size from one call site.
    std::uint64_t loggedHash;
    std::uint64_t bytes;
    std::uint64_t hasOriginal;
    TypeSignature signature;

    [[nodiscard]] std::byte* other() { return reinterpret_cast<std::byte*>(this + 1); }
    [[nodiscard]] std::byte* original() { return other() + paddedTo8(bytes); }
    [[nodiscard]] std::uint64_t size() const { return sizeof *this + 2 * paddedTo8(bytes); }
};

/// The log has only the hash of a sent message. A probe of the other build adds samples to this block, and a
/// probe of the job's program completes them. ReplayControl::sendsDescriptor names it for both.
struct SendSamples {
    std::uint64_t calls; ///< This is the number of calls whose messages are counted.
    std::uint64_t messages;
    std::uint64_t differing;
    std::uint64_t used;
    std::uint64_t ofSeries[251]; ///< These count the differing messages of each series.
    std::byte data[std::size_t{64} << 20];

    /// Returns null at the end, and where the program has damaged the block.
    [[nodiscard]] SendSample* at(std::uint64_t position) {
        if (used > sizeof data || position + sizeof(SendSample) > used) {
            return nullptr;
        }
        auto* sample = reinterpret_cast<SendSample*>(data + position);
        return sample->bytes < used && position + sample->size() <= used ? sample : nullptr;
    }
};

} // namespace stopline::trace
