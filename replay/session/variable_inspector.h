#pragma once

#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/gdb/gdb_session.h"
#include "replay/job/rank_process.h"
#include "replay/session/session_types.h"

#include <QObject>
#include <QString>
#include <QVector>

#include <functional>

namespace stopline::replay {

class RankTable;

/// Stacks, variables and expressions of a stopped rank. A negative `frame` means the selected one, which is
/// the program's innermost one after each stop. Handlers are called from the event loop.
class VariableInspector : public QObject {
    Q_OBJECT

  public:
    explicit VariableInspector(const RankTable& ranks);

    void stack(RankId rank, const ResultHandler<QVector<mi::Frame>>& handler);
    void variables(RankId rank, int frame, const ResultHandler<QVector<mi::Variable>>& handler);
    void evaluate(RankId rank, int frame, const QString& expression, const ResultHandler<QString>& handler);
    void openValue(RankId rank, int frame, const QString& expression,
                   const ResultHandler<mi::ValueTree>& handler);
    void valueParts(RankId rank, const QString& handle, int from, int to,
                    const ResultHandler<QVector<mi::ValueTree>>& handler);
    void updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler);
    void closeValue(RankId rank, const QString& handle);
    void gdbCommand(RankId rank, const QString& command, ResultHandler<QString> handler);

    /// As gdbCommand(), in the selected frame.
    void console(RankId rank, const QString& command, const ResultHandler<QString>& handler);
    /// One row for each Fortran module. openValue() accepts their names.
    void modules(RankId rank, int frame, const ResultHandler<QVector<mi::Variable>>& handler);
    /// As mi::callHelper(), in a frame.
    void callHelper(RankId rank, int frame, const char* name, const QJsonArray& arguments,
                    const ResultHandler<QJsonValue>& handler);
    /// The input for ArrayLayout.
    void describeArray(RankId rank, int frame, const QString& expression,
                       const ResultHandler<QJsonValue>& handler);

    void selectFrame(RankId rank, const std::optional<mi::Frame>& frame);
    [[nodiscard]] std::optional<mi::Frame> selectedFrame(RankId rank) const;

  signals:
    void frameSelected(stopline::RankId rank, int level);

    /// The arguments are those of AssignmentLog::add().
    void assigned(const stopline::replay::RankProcess& rank, const QString& expression, int frame);

  private:
    /// Makes `handler` emit assigned() first, if the expression is an assignment and succeeds.
    template <typename T>
    ResultHandler<T> loggingAssignment(RankProcess* rank, int frame, const QString& expression,
                                       ResultHandler<T> handler);
    /// Calls `work` with the stopped process and the frame's scope, or else `handler` with the reason.
    template <typename T, typename Work>
    void inFrame(RankId rank, int frame, const ResultHandler<T>& handler, const Work& work);
    /// Unwinds to the user's innermost frame, once a stop; 0 where there is none.
    static void findUserFrame(RankProcess* rank, const std::function<void(int)>& handler);

    const RankTable& m_ranks;
    std::map<RankId, mi::Frame> m_selected;
};

} // namespace stopline::replay
