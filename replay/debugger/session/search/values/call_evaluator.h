#pragma once

#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/api/session_types.h"

#include <QJsonArray>

namespace stopline::replay {

class RankTable;
class SearchOperation;
class VariableInspector;

/// Evaluates expressions that call functions. A copy of the rank makes the calls, so the rank stays
/// unchanged. OriginCommands and ValueLocator each own one.
class CallEvaluator {
  public:
    struct Value {
        QString text;
        Result<Scalar> scalar; ///< Its address holds in the replays of `moment`.
        seek::Mark moment;
    };

    CallEvaluator(const RankTable& ranks, const SearchOperation& search, VariableInspector& inspector)
        : m_ranks(ranks), m_search(search), m_inspector(inspector) {}

    /// Evaluates in the rank's selected frame. `plain` is the error of an evaluation without a copy, and is
    /// the result if no copy is tried.
    Task<Value> evaluate(RankId rank, QString expression, Error plain) const;
    /// `arguments` are those of calls.evaluate.
    Task<Value> evaluateInReplay(RankId rank, const QJsonArray& arguments, const Error& plain) const;

  private:
    const RankTable& m_ranks;
    const SearchOperation& m_search;
    VariableInspector& m_inspector;
};

} // namespace stopline::replay
