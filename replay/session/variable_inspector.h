#pragma once

#include "gdbmi/gdb/gdb_session.h"
#include "replay/job/rank_process.h"
#include "replay/session/session_types.h"

#include <QObject>
#include <QString>
#include <QVector>

#include <functional>

namespace stopline::replay {

class RankTable;

/// Stacks, variables and expressions of a stopped rank. A negative `frame` means the user's innermost one.
/// Handlers are called from the event loop.
class VariableInspector : public QObject {
    Q_OBJECT
  public:
    explicit VariableInspector(const RankTable& ranks);

    void stack(RankId rank, ResultHandler<QVector<mi::Frame>> handler);
    void variables(RankId rank, int frame, ResultHandler<QVector<mi::Variable>> handler);
    void evaluate(RankId rank, int frame, const QString& expression, ResultHandler<QString> handler);
    void openValue(RankId rank, int frame, const QString& expression,
                   const ResultHandler<mi::ValueTree>& handler);
    void valueParts(RankId rank, const QString& handle, int from, int to,
                    const ResultHandler<QVector<mi::ValueTree>>& handler);
    void updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler);
    void closeValue(RankId rank, const QString& handle);
    void gdbCommand(RankId rank, const QString& command, ResultHandler<QString> handler);

  signals:
    /// The arguments are those of AssignmentLog::add().
    void assigned(const stopline::replay::RankProcess& rank, const QString& expression, int frame);

  private:
    /// Makes `handler` emit assigned() first, if the expression is an assignment and succeeds.
    template <typename T>
    ResultHandler<T> loggingAssignment(RankProcess* rank, int frame, const QString& expression,
                                       ResultHandler<T> handler);
    /// Unwinds to the user's innermost frame, once a stop; 0 where there is none.
    static void findUserFrame(RankProcess* rank, const std::function<void(int)>& handler);

    const RankTable& m_ranks;
};

} // namespace stopline::replay
