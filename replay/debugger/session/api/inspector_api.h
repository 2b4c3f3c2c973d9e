#pragma once

#include "replay/debugger/session/api/evaluated_value.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <QJsonValue>

namespace stopline::replay {

/// Stacks, variables and memory of a stopped rank. The default `frame` means the selected one, which is the
/// program's innermost one after each stop.
class InspectorApi : public Interface {
  public:
    virtual Task<QVector<mi::Frame>> stack(RankId rank) = 0;
    /// The stack of the rank's first thread, for which a worker runs. Empty if that thread is the selected
    /// one.
    virtual Task<QVector<mi::Frame>> mainThreadStack(RankId) { return finishedTask(QVector<mi::Frame>()); }
    virtual void selectFrame(RankId rank, const std::optional<mi::Frame>& frame) = 0;
    [[nodiscard]] virtual std::optional<mi::Frame> selectedFrame(RankId rank) const = 0;

    virtual Task<QVector<mi::Variable>> variables(RankId rank, FrameId frame) = 0;
    /// One row for each Fortran module. openValue() accepts their names.
    virtual Task<QVector<mi::Variable>> modules(RankId rank, FrameId frame) = 0;
    /// Refuses an expression that assigns, as do all functions that take one, except assign().
    virtual Task<EvaluatedValue> evaluate(RankId rank, FrameId frame, const QString& expression) = 0;
    /// Performs an assignment that the user has asked for, and gives the new value.
    virtual Task<EvaluatedValue> assign(RankId rank, FrameId frame, const QString& expression) = 0;
    /// Acts as `print` does: it calls assign() if the whole expression is an assignment, and otherwise
    /// evaluate().
    Task<EvaluatedValue> print(RankId rank, FrameId frame, const QString& expression);
    /// As evaluate() in the frame that findFrame() gives. It spares a rank of a large job the start of its
    /// gdb where it can.
    virtual Task<EvaluatedValue> peek(RankId rank, QString function, QString expression);
    /// The rank's innermost frame of `function`, unless its selected frame is one. The default frame if there
    /// is none.
    Task<FrameId> findFrame(RankId rank, QString function);
    /// The result of the function that the rank has just stepped out of; empty if there is none.
    [[nodiscard]] virtual QString returnedValue(RankId rank) const = 0;

    /// The rank's gdb keeps the value until it is closed, its frame is left or the process ends.
    virtual Task<mi::ValueTree> openValue(RankId rank, FrameId frame, const QString& expression) = 0;
    virtual Task<QVector<mi::ValueTree>> valueParts(RankId rank, const QString& handle, int from, int to) = 0;
    /// As valueParts(), with gdb's placeholders such as "[6]" instead of summaries. Scripts match them.
    virtual Task<QVector<mi::ValueTree>> plainParts(RankId rank, const QString& handle, int from, int to) {
        return valueParts(rank, handle, from, to);
    }
    virtual Task<QVector<mi::ValueChange>> updateValues(RankId rank) = 0;
    virtual void closeValue(RankId rank, const QString& handle) = 0;

    /// The input for ArrayLayout.
    virtual Task<QJsonValue> describeArray(RankId rank, FrameId frame, const QString& expression) = 0;
    /// Returns true if the rank's process stands still, so its memory can be read.
    [[nodiscard]] virtual bool readable(RankId rank) const = 0;
    virtual Task<QByteArray> readMemory(RankId rank, quint64 address, qsizetype size) = 0;
    /// The paths of the loaded libraries that do not belong to the system or to MPI.
    [[nodiscard]] virtual QStringList ownLibraries(RankId rank) const = 0;

    virtual Task<QString> gdbCommand(RankId rank, const QString& command) = 0;
    /// As gdbCommand(), in the selected frame.
    virtual Task<EvaluatedValue> console(RankId rank, const QString& command) = 0;
};

/// The rank's selected frame. It has the language of the rank's line, even if its level is not known yet.
[[nodiscard]] FrameId currentFrame(const InspectorApi& inspector, const RankView& rank);

} // namespace stopline::replay
