// The items of the value log whose value begins with a tag: the process id, samples of the sent data, and the
// results of getrusage() and times(). They share the last number that is free among the kinds.
#pragma once

#include "tracelib/format/logs/values.h"

namespace stopline::trace {

inline constexpr auto kTaggedValue = static_cast<ValueKind>(kValueKinds - 1);

enum class ValueTag : std::uint8_t {
    ProcessId,  ///< The program has asked for its process id for the first time, and has got this one.
    PidEscapes, ///< The program may pass a process id on where a re-execution could not translate it.
    SentSample, ///< This is a hash of the message whose call has just begun, in kSampleBits bits.
    UsageEnd,   ///< This is the change in the result of getrusage() or times().
    /// This tag and the later ones precede UsageEnd. Each has the change in one word of the call's structure.
    UsageWord,
};
inline constexpr unsigned kValueTagBits = 5;
/// Recordings are passed on, so a sample must tell little about its message.
inline constexpr unsigned kSampleBits = 16;

[[nodiscard]] constexpr std::int64_t taggedValue(ValueTag tag, std::int64_t payload) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(payload) << kValueTagBits |
                                     static_cast<std::uint64_t>(tag));
}
[[nodiscard]] constexpr ValueTag tagOf(std::int64_t value) {
    return static_cast<ValueTag>(value & ((1 << kValueTagBits) - 1));
}
[[nodiscard]] constexpr std::int64_t payloadOfValue(std::int64_t value) {
    return value >> kValueTagBits;
}
[[nodiscard]] inline bool hasTag(const ValueReader& log, ValueTag tag) {
    return log.kind() == kTaggedValue && tagOf(log.value()) == tag;
}
[[nodiscard]] constexpr bool isUsage(ValueKind kind, std::int64_t value) {
    return kind == kTaggedValue && tagOf(value) >= ValueTag::UsageEnd;
}

/// What one rank's log says about process ids.
struct PidUse {
    std::int32_t pid = 0;    ///< It is 0 if the program has never asked.
    std::uint64_t event = 0; ///< This is the last event before the first question.
    bool escapes = false;
};

[[nodiscard]] inline PidUse pidUseOf(ValueReader log) {
    PidUse use;
    for (; log.kind() != ValueKind::None; log.next()) {
        // Earlier releases noted each answer, if the user asked for that.
        const bool isEarlierForm = log.kind() == ValueKind::Pid;
        if (use.pid == 0 && (isEarlierForm || hasTag(log, ValueTag::ProcessId))) {
            use.pid = static_cast<std::int32_t>(isEarlierForm ? log.value() : payloadOfValue(log.value()));
            use.event = log.event();
        }
        use.escapes = use.escapes || hasTag(log, ValueTag::PidEscapes);
    }
    return use;
}

// Bits of MappingHeader::alsoNoted. They describe one re-execution, so recordings do not store them.
/// The debugger sets it if the ranks of this job are to get their recorded process ids.
inline constexpr std::uint32_t kGivesPids = 1U << 20;
/// The library sets it if this rank has got its recorded id.
inline constexpr std::uint32_t kHasRecordedPid = 1U << 21;
/// The library sets it when it has refused a call that might have reached a process by a recorded id.
inline constexpr std::uint32_t kRefusedPid = 1U << 22;

} // namespace stopline::trace
