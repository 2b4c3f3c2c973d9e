#pragma once

#include "replay/reverse/origin_chain.h"
#include "replay/session/search/last_value_finder.h"

namespace stopline::replay {

/// Finds the start of a chain at a value that is not in memory. All functions are for a search that is under
/// way, which they end if they fail.
class RegisterStart {
  public:
    struct Start {
        OriginChoice choice;
        QString what; ///< of the first link
        QStringList notes = {};
    };
    using Handler = std::function<void(const Start&)>;

    RegisterStart(const RankTable& ranks, SearchOperation& search, VariableInspector& inspector)
        : m_ranks(ranks), m_search(search), m_finder(ranks, search, inspector) {}

    /// At a variable that is in a register or optimised out. Calls `otherwise` for any other expression.
    void atVariable(RankId rank, const QString& expression, const Handler& handler,
                    const std::function<void()>& otherwise);
    /// At the pointer, index or length that has made the rank crash.
    void atCrash(RankId rank, const Handler& handler);

  private:
    const RankTable& m_ranks;
    SearchOperation& m_search;
    LastValueFinder m_finder;
};

} // namespace stopline::replay
