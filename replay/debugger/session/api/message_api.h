#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// The messages that are open where the ranks stand now.
class MessageApi : public Interface {
  public:
    /// Waiting receives come before unreceived messages, each by rank and event.
    [[nodiscard]] virtual std::vector<OpenMessage> openMessages() const = 0;
    /// One sentence for each group of ranks that wait for each other.
    [[nodiscard]] virtual QStringList deadlocks() const = 0;
    /// OpenMessage::held of a receive or probe.
    [[nodiscard]] virtual QString heldFor(CallRef call) const = 0;
};

} // namespace stopline::replay
