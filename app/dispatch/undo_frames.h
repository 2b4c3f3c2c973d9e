#pragma once

#include "app/dispatch/context.h"

#include <map>

namespace stopline::app {

/// The frames that were selected at each position of the undo history, so that undo and redo bring them back
/// together with the places. Each dispatcher owns one.
class UndoFrames {
  public:
    explicit UndoFrames(Dispatcher& /*dispatcher*/) {}

    /// Call it before a command that can move the ranks.
    void note(replay::UsesAll session);
    /// Call it once the ranks have arrived. A rank whose stack lacks its frame keeps the default.
    Task<> restore(Context& c) const;

  private:
    std::map<qsizetype, std::map<RankId, mi::Frame>> m_frames;
};

} // namespace stopline::app
