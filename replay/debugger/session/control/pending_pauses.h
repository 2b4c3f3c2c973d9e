// A command that resumes the ranks would miss those whose pause is still on its way.
#pragma once

#include <QObject>

#include <functional>
#include <vector>

namespace stopline::replay {

class RankProcess;

/// Calls `done` when none of the ranks is about to stop for a pause, or when that takes too long. The call
/// comes at once if no pause is pending, and never if `context` ends first.
void afterPendingPauses(const std::vector<RankProcess*>& ranks, QObject* context, std::function<void()> done);

} // namespace stopline::replay
