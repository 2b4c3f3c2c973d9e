#include "tracelib/preload/features/threads/local_calls.h"

#include "tracelib/preload/features/threads/thread_inputs.h"
#include "tracelib/preload/logs/data/effects.h"
#include "tracelib/preload/logs/data/other_build.h"

#include <algorithm>
#include <utility>

namespace stopline::preload {

namespace {

constexpr std::uint8_t kQueryValue = 0xff; ///< no trace::ValueKind

/// The outputs follow each other. A text ends with its terminator.
struct QueryAnswer {
    std::uint64_t key;
    char outputs[1016];
};

/// `visit` gets each output's memory and size, or 0 for a text. It fails if there is no room.
bool forEachOutput(const LoggedCall& call, Call<char*, std::size_t> visit) {
    return std::ranges::all_of(call.spec->outputs, [&](const Output& output) {
        const Word count = output.count < 0 ? 1 : call.words[output.count];
        return output.kind == Output::Kind::None || count <= 0 ||
               call.words[output.argument] < toWord(machine::kSmallestPageBytes) ||
               visit(fromWord<char*>(call.words[output.argument]),
                     output.kind == Output::Kind::Text ? 0
                                                       : static_cast<std::size_t>(count) * output.bytes) >= 0;
    });
}

} // namespace

bool isPlainQuery(const CallSpec& spec) {
    const auto lacks = [&spec](Role role) { return spec.roles[static_cast<std::size_t>(role)] < 0; };
    return spec.events == Events::None && spec.action == Action::None && spec.window == WindowAction::None &&
           spec.limit == trace::DataLimit::None && lacks(Role::Status) &&
           (lacks(Role::Flag) || std::ranges::count(spec.outputs, Output::Kind::Text, &Output::kind) == 0);
}

bool replayQuery(const LoggedCall& call, Word& result) {
    QueryAnswer answer{};
    std::int64_t value = 0;
    if (!replayThreadValue(kQueryValue, value, std::as_writable_bytes(std::span(&answer, 1))) ||
        (answer.key != call.key() && !otherBuild.fitsAnySite(call, answer.key))) {
        return false;
    }
    result = call.spec->returns == Returns::Handle ? decodeHandle(static_cast<std::uint64_t>(value)) : value;
    std::size_t used = 0;
    return forEachOutput(call, [&](char* memory, std::size_t bytes) {
        bytes = bytes != 0 ? bytes : strnlen(answer.outputs + used, sizeof answer.outputs - used) + 1;
        if (bytes > sizeof answer.outputs - used) {
            return -1;
        }
        std::memcpy(memory, answer.outputs + std::exchange(used, used + bytes), bytes);
        return 0;
    });
}

void logQuery(const LoggedCall& call, Word result) {
    QueryAnswer answer;
    answer.key = call.key();
    std::size_t used = 0;
    const auto add = [&](const char* memory, std::size_t bytes) {
        bytes = bytes != 0 ? bytes : std::strlen(memory) + 1;
        if (bytes > sizeof answer.outputs - used) {
            return -1;
        }
        std::memcpy(answer.outputs + std::exchange(used, used + bytes), memory, bytes);
        return 0;
    };
    if ((call.spec->returns != Returns::Code || result == MPI_SUCCESS) && forEachOutput(call, add)) {
        std::int64_t value = call.spec->returns == Returns::Handle ? toWord(encodeHandle(result)) : result;
        exchangeThreadValue(kQueryValue, value, std::as_writable_bytes(std::span(&answer, 1)),
                            sizeof answer.key + used);
    }
}

} // namespace stopline::preload
