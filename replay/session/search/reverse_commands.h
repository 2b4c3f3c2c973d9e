#pragma once

#include "replay/session/api/session_types.h"
#include "replay/session/search/search_operation.h"

namespace stopline::replay {

class BreakpointTable;
class ControlSystem;
struct Core;
class Notices;
class StopSystem;

/// Reverse step, next, finish and continue, for the stopped ranks of the focus.
class ReverseCommands {
  public:
    ReverseCommands(Core& core, StopSystem& stops, ControlSystem& control, SearchOperation& search);

    [[nodiscard]] QString whyNot(Verb verb) const;
    /// If it succeeds, the search operation has begun.
    Status run(Verb verb);

  private:
    void searchAll(Verb verb);
    void prepare(RankProcess* rank, Verb verb, const ResultHandler<seek::Query>& handler) const;
    void addSites(RankProcess* rank, const seek::Query& query,
                  const ResultHandler<seek::Query>& handler) const;
    void onAnswer(RankId rank, const seek::Query& query, const seek::Answer& answer);
    void finish();

    Notices& m_notices;
    const RankFocus& m_focus;
    const BreakpointTable& m_breakpoints;
    const VerbRules& m_rules;
    SearchOperation& m_search;
    // Of the search under way.
    std::map<RankId, Target> m_found;
    std::map<RankId, QString> m_problems;
    std::map<std::string, QVector<RankId>> m_doubts;
};

} // namespace stopline::replay
