#pragma once

#include "app/dispatch/context.h"

#include <map>

namespace stopline::app {

/// The places, frames and shown rank before a read-only request. `origin` names operands by taking a rank to
/// their statement, and a question can need another span of a history, so the ranks must return afterwards.
/// RequestPerformer keeps it for the time of that request.
class KeptPlaces {
  public:
    explicit KeptPlaces(replay::UsesAll session);

    Task<> restore(Context& c) const;

  private:
    qsizetype m_commands; ///< The number of commands in the history.
    RankId m_shown;
    std::map<RankId, std::optional<mi::Frame>> m_frames;
};

} // namespace stopline::app
