// Communicators by name and members, as the verbs show them.
#pragma once

#include "app/dispatch/context.h"

#include <QJsonObject>

namespace stopline::app {

struct ShownCommunicator {
    /// A text such as `communicator 2 "row" of ranks 0,1`. It is empty if there is no communicator.
    QString text;
    QJsonObject json;
};

/// Shows the communicator with the name that it had after the event. The result is empty for a window or
/// file.
[[nodiscard]] ShownCommunicator showCommunicator(const replay::Timeline& timeline,
                                                 const replay::CommunicatorLog& log, RankId rank,
                                                 CommIndex comm, EventIndex event);
/// Returns the communicator whose handle is `value`, which the expression has in the rank's selected frame.
Task<ShownCommunicator> communicatorIn(Context& c, RankId rank, QString expression, QString value);

} // namespace stopline::app
