#pragma once

#include "app/script/batch_language.h"
#include "replay/session/session.h"

namespace stopline::app {

class WindowVerbs;

/// One script line being performed, with the runner's services.
struct VerbContext {
    replay::Session& session;
    const ScriptLine& line;
    QStringList& out;
    WindowVerbs* window; ///< may be null
    /// Runs the event loop until the condition holds. False if the line's time runs out.
    std::function<bool(const std::function<bool()>&)> waitFor;
    /// Reads RANKS. An empty text is the focus.
    std::function<Result<QVector<RankId>>(const QString&)> ranks;
    /// Hides addresses unless the output is verbose.
    std::function<QString(const QString&)> tidy;

    /// Calls `start` with a handler and waits for its result.
    template <typename T, typename Start>
    Result<T> await(Start start) const {
        const auto slot = std::make_shared<std::optional<Result<T>>>();
        start(replay::ResultHandler<T>([slot](Result<T> result) { slot->emplace(std::move(result)); }));
        return waitFor([slot] { return slot->has_value(); }) ? **slot : timeout();
    }
    static Error timeout() { return {ErrorCode::TimedOut, QStringLiteral("no answer from gdb")}; }
    static Error failure(const QString& why) { return {ErrorCode::Unavailable, why}; }
};

} // namespace stopline::app
