// What a scan adds to translated code: taps, counters and goals. See resources/docs/internals/scan.md.
#pragma once

#include "replay/seeker/mechanisms/expression/term.h"
#include "replay/seeker/mechanisms/translation/sampling.h"
#include "replay/seeker/mechanisms/translation/thread_stream.h"

namespace stopline::translation {

/// Logs the values of terms whenever a thread passes an instruction. A SampleHeader is followed by a
/// TapHeader, and then by a word for each term.
struct Tap {
    static constexpr std::size_t kMostTerms = 64;
    std::uint32_t site = 0;
    std::vector<expression::Term> terms = {}; ///< those without machine code fail
    bool isAfter = false; ///< The tap comes after the instruction, which must not be a branch.
};

struct TapHeader {
    std::uint64_t segment;
    std::uint64_t event;
    std::uint64_t failed; ///< a bit for each term
    std::uint32_t flags;  ///< for isTaken()
    std::uint32_t workerCalled;
};

/// `code` starts with a conditional jump. Nothing if the flags do not decide it.
[[nodiscard]] std::optional<bool> isTaken(std::string_view code, std::uint32_t flags);

/// Instructions that run together, and share a counter. Several blocks can have one instruction.
struct CountedBlock {
    /// The offset of the counters in each thread's stream.
    static constexpr std::uint64_t kCounters = SampleStream::kFull + (1 << 20);
    static constexpr std::uint64_t kMost = (kStreamBytes - kCounters) / sizeof(std::uint64_t);

    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::uint64_t branch = 0; ///< The branch that falls through to the block, or zero.
    std::uint64_t translated = 0;
};

/// Counts one thread's visits of an address down, and traps at the last one.
struct Goal {
    std::uint64_t minusThread = 0; ///< The negated thread pointer. It is zero if no thread counts.
    std::uint64_t left = 0;

    /// Returns the goal's address in the probe, by its index in Plan::goals.
    [[nodiscard]] static constexpr std::uint64_t addressOf(std::size_t index) {
        constexpr std::uint64_t kCacheLine = 64;
        return kNextTicket + kCacheLine + index * sizeof(Goal);
    }
};

} // namespace stopline::translation
