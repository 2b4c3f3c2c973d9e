// Runs `stopline-seeker` on the debugger's host, for a question that needs no rank.
#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/protocol/wire.h"

namespace stopline::replay {

/// Gives its output. Destroying the task ends the process.
Task<std::string> runSeekerTool(std::string_view option, std::string input);

template <typename Reply>
Task<Reply> askSeekerTool(std::string_view option, std::string input) {
    const std::string output = co_await runSeekerTool(option, std::move(input));
    std::optional<Reply> reply = wire::decode<Reply>(output);
    if (!reply) {
        co_return failure(QStringLiteral("stopline-seeker has sent an answer that cannot be read"));
    }
    co_return std::move(*reply);
}

} // namespace stopline::replay
