#pragma once

#include "app/dispatch/script_line.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/protocol/mark.h"

#include <optional>

namespace stopline::app {

/// A command that has stopped short in a long history. The verb `extract` takes it further.
struct HistorySequel {
    /// A list of writes has begun with the span of this rank.
    struct CutList {
        RankId rank{0};
        std::optional<seek::Cell> unwritten = {}; ///< This is the cell if the list is empty.
    };

    ScriptLine line;
    std::optional<CutList> cut = {}; ///< Without one, the command has lacked the consent to a replay.
};

/// Keeps the sequel until the next operation has ended. FrontEndState owns it.
class PendingSequel {
  public:
    explicit PendingSequel(replay::SessionEvents& events) {
        const auto forget = [this] { m_sequel.reset(); };
        QObject::connect(&events, &replay::SessionEvents::operationFinished, &m_listener, forget);
        QObject::connect(&events, &replay::SessionEvents::timelineReplaced, &m_listener, forget);
    }

    void set(HistorySequel sequel) { m_sequel = std::move(sequel); }
    [[nodiscard]] std::optional<HistorySequel> take() { return std::exchange(m_sequel, std::nullopt); }

  private:
    std::optional<HistorySequel> m_sequel;
    QObject m_listener;
};

} // namespace stopline::app
