#pragma once

#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/search/operation/search_operation.h"
#include "replay/protocol/doubts.h"

namespace stopline::replay {

class BreakpointTable;
class ControlSystem;
struct Core;
class Notices;
class StopSystem;

/// Carries out reverse step, next, finish and continue on the stopped ranks of the focus. SearchSystem owns
/// it.
class ReverseCommands {
  public:
    ReverseCommands(Core& core, StopSystem& stops, ControlSystem& control, SearchOperation& search);

    [[nodiscard]] QString whyNot(Verb verb) const;
    /// If it succeeds, the search operation has begun.
    Status run(Verb verb);

  private:
    struct Found {
        Target target;
        seek::Doubts doubts;
    };

    Task<Destinations> searchAll(Verb verb);
    Task<Found> search(RankProcess* process, Verb verb) const;
    Task<std::vector<seek::Site>> sitesOf(RankProcess* process) const;
    /// Warns of the doubts, and of the ranks without a result.
    Result<Destinations> combine(const QVector<RankId>& ranks, const std::vector<Result<Found>>& results);

    Notices& m_notices;
    const RankFocus& m_focus;
    const BreakpointTable& m_breakpoints;
    const VerbRules& m_rules;
    SearchOperation& m_search;
};

} // namespace stopline::replay
