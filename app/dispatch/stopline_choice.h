#pragma once

#include "replay/debugger/session/api/stopline_api.h"

namespace stopline::app {

enum class StoplineKind { Nearest, Past, Future };

/// Remembers which kind of stopline a verb has set, since two kinds can have the same places. FrontEndState
/// owns it.
class StoplineChoice {
  public:
    /// The session must have a point.
    void setFrontier(replay::StoplineApi& stoplines, replay::Frontier which);
    void setNearest(replay::StoplineApi& stoplines, const replay::Line& line);
    /// Returns nothing without a stopline, or for one of another kind, such as that of a finding.
    [[nodiscard]] std::optional<StoplineKind> kind(const replay::StoplineApi& stoplines) const;

  private:
    StoplineKind m_kind = StoplineKind::Nearest;
    replay::Cut m_cut; ///< `m_kind` holds while the stopline has these places.
};

} // namespace stopline::app
