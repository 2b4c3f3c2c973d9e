#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/array_differences.h"

namespace stopline::app {

/// Supplies the values with which the picture of a whole array can be compared. ArrayDock owns it.
class ArrayBaseline {
  public:
    using Access = replay::Uses<replay::PastValuesApi>;
    enum class Kind : std::uint8_t { None, PreviousStop, GoodRun, StartOfStep };

    explicit ArrayBaseline(Access session) : m_session(session) {}

    /// Notes the slices of a reading. The last ones of an earlier stop are kept too.
    void note(const replay::Arrays& arrays, const QString& expression, const QString& function);
    void noteMove() { m_hasMoved = true; }
    void forget() { m_expression.clear(); }
    /// `whole` consists of the slices that were noted last. For Kind::StartOfStep, use findStepChange().
    Task<replay::WholeArrayPtr> subtractFrom(replay::WholeArrayPtr whole, Kind kind);

  private:
    Task<replay::Arrays> readGoodRun();

    Access m_session;
    QString m_expression;
    QString m_function;
    replay::Arrays m_current;
    replay::Arrays m_previous;
    bool m_hasMoved = false;
};

} // namespace stopline::app
