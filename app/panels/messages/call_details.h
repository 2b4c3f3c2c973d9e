// All that the recording knows of one call, as rich text with links.
#pragma once

#include "replay/analyses/checks/findings/evidence/call_stack.h"
#include "replay/debugger/session/api/uses.h"

#include <QPalette>
#include <QStringList>

namespace stopline::app {

/// Links: "call:RANK:INDEX" selects another call, "source" shows the line, and "frame:N" that of a frame. Empty when there is no such call.
[[nodiscard]] QString callDetailsHtml(replay::Uses<replay::RecordingApi, replay::MessageApi, replay::RaceApi, replay::FindingApi> session, replay::CallRef call,
                                      const QPalette& palette, const replay::CallStack& stack = {}, const QStringList& counts = {});
/// The call of a "call:RANK:INDEX" link.
[[nodiscard]] std::optional<replay::CallRef> callOfLink(const QString& link);

} // namespace stopline::app
