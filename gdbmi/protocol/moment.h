// An exact position in a rank's execution, which a replay can reach without a hardware instruction counter.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::seek {

using Address = std::uint64_t;

/// Something that happens in a process and can be counted.
struct Trigger {
    enum class Kind : std::uint8_t {
        Code,   ///< the followed thread is about to execute `address`
        Write,  ///< it has written to the `size` bytes at `address`
        Output, ///< it is about to write to descriptor `address`
        End,    ///< it enters its next logged call, crashes or exits
        /// It is about to raise one of the floating-point exceptions in `size`, which are bits of MXCSR.
        Exception,
        /// The thread with the thread pointer `address` exists, and is followed instead of the main thread.
        Thread,
        /// Any thread has written to `address`. The count does not depend on how threads share their work.
        SharedWrite,
        /// Any thread is about to do so at `instruction`, and is followed from there.
        Store,
    };
    Kind kind = Kind::Code;
    Address address = 0;
    std::uint64_t size = 0;
    std::uint64_t lineage = 0; ///< a heap address holds only in replays from one checkpoint; 0: in all
    Address instruction = 0;   ///< of Store; 0: unknown, so the thread stays just after it

    [[nodiscard]] static Trigger code(Address at) { return {Kind::Code, at, 0, 0}; }
    friend auto operator<=>(const Trigger&, const Trigger&) = default;
    auto fields() { return std::tie(kind, address, size, lineage, instruction); }
};

/// Leads to the `count`-th next occurrence of a trigger.
struct Hop {
    Trigger trigger;
    std::uint64_t count = 1;

    friend bool operator==(const Hop&, const Hop&) = default;
    auto fields() { return std::tie(trigger, count); }
};

/// A segment is the program code between two logged calls. A moment is the start of a segment, followed by
/// hops inside it. Different hops can lead to the same position.
struct Moment {
    std::uint64_t calls = 0; ///< completed before the segment
    std::vector<Hop> hops = {};

    [[nodiscard]] static Moment endOf(std::uint64_t segment) {
        return Moment{segment}.then({Trigger::Kind::End, 0, 0, 0});
    }
    [[nodiscard]] Moment then(const Trigger& trigger, std::uint64_t count = 1) const;
    /// Without the last occurrences, but not earlier than the start of the segment.
    [[nodiscard]] Moment back(std::uint64_t occurrences) const;
    [[nodiscard]] std::uint64_t length() const; ///< in occurrences
    [[nodiscard]] bool endsWith(Trigger::Kind kind) const {
        return !hops.empty() && hops.back().trigger.kind == kind;
    }
    /// It lies in an earlier segment, or on the way that `other` describes.
    [[nodiscard]] bool leadsTo(const Moment& other) const;
    /// The hops that remain after a moment that leads here.
    [[nodiscard]] std::vector<Hop> after(const Moment& passed) const;
    /// For the debug log: "call 7, code 401a2c x3".
    [[nodiscard]] std::string text() const;

    friend bool operator==(const Moment&, const Moment&) = default;
    auto fields() { return std::tie(calls, hops); }
};

} // namespace stopline::seek
