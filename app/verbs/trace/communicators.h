// Communicators by name and members, as the verbs show them.
#pragma once

#include "app/dispatch/context.h"

#include <QJsonObject>

namespace stopline::app {

struct ShownCommunicator {
    QString text; ///< `communicator 2 "row" of ranks 0,1`; empty for none
    QJsonObject json;
};

/// With the name that it had after the event. None for a window or file.
[[nodiscard]] ShownCommunicator showCommunicator(const replay::Timeline& timeline,
                                                 const replay::CommunicatorLog& log, RankId rank,
                                                 CommIndex comm, EventIndex event);
/// The communicator whose handle is `value`, which the expression has in the rank's selected frame.
Task<ShownCommunicator> communicatorIn(Context& c, RankId rank, QString expression, QString value);

} // namespace stopline::app
