#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/stops/variable_inspector.h"

#include <QJsonArray>

namespace stopline::replay {

/// Wraps VariableInspector::callHelper(), so that a task can await it.
template <typename... Arguments>
Future<Result<QJsonValue>> askGdb(VariableInspector& inspector, RankId rank, FrameId frame,
                                  const char* helper, const Arguments&... arguments) {
    QJsonArray list;
    (list.append(arguments), ...);
    Future<Result<QJsonValue>> reply;
    inspector.callHelper(rank, frame, helper, list, reply.handler());
    return reply;
}

} // namespace stopline::replay
