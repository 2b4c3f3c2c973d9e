#pragma once

#include <QObject>

#include <functional>
#include <vector>

namespace stopline::replay {

class RankProcess;

/// Visits the processes in their order, a few hundred in each turn of the event loop, so that a command to a
/// large job does not block the window. A smaller job is done before this returns. Processes that have been
/// deleted meanwhile are left out, and the visits end with `context`.
void visitInTurns(const std::vector<RankProcess*>& processes, QObject* context,
                  std::function<void(RankProcess&)> visit);

} // namespace stopline::replay
