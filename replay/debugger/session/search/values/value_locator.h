#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/search/values/call_evaluator.h"
#include "replay/debugger/session/search/values/last_value_finder.h"

namespace stopline::replay {

/// Finds the value with which a chain starts: in memory, in a register, or as the result of a call.
/// OriginCommands and Scans each own one.
class ValueLocator {
  public:
    struct Start {
        OriginChoice choice;
        QString what = {}; ///< It describes the first link, and is empty for a value in memory.
        QStringList notes = {};
    };

    ValueLocator(const RankTable& ranks, const SearchOperation& search, VariableInspector& inspector)
        : m_ranks(ranks), m_search(search), m_inspector(inspector), m_calls(ranks, search, inspector),
          m_finder(ranks, search, inspector) {}

    /// An empty expression means the pointer, index or length that has made the rank crash.
    Task<Start> locate(RankId rank, const QString& expression);

  private:
    /// `why` is gdb's reason for having no address.
    Task<Start> outsideMemory(RankId rank, const QString& expression, const Error& why);
    Task<Start> inReplay(RankId rank, const QJsonArray& arguments, const Scalar& live);
    Task<Start> atCrash(RankId rank);

    const RankTable& m_ranks;
    const SearchOperation& m_search;
    VariableInspector& m_inspector;
    CallEvaluator m_calls;
    LastValueFinder m_finder;
};

} // namespace stopline::replay
