#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <QJsonValue>

namespace stopline::replay {

/// Stacks, variables and memory of a stopped rank. The default `frame` means the selected one, which is the
/// program's innermost one after each stop. Handlers are called from the event loop.
class InspectorApi : public Interface {
  public:
    virtual void stack(RankId rank, const ResultHandler<QVector<mi::Frame>>& handler) = 0;
    /// The stack of the rank's first thread, for which a worker runs. Empty if that thread is the selected
    /// one.
    virtual void mainThreadStack(RankId, const ResultHandler<QVector<mi::Frame>>& handler) {
        handler(QVector<mi::Frame>());
    }
    virtual void selectFrame(RankId rank, const std::optional<mi::Frame>& frame) = 0;
    [[nodiscard]] virtual std::optional<mi::Frame> selectedFrame(RankId rank) const = 0;

    virtual void variables(RankId rank, FrameId frame,
                           const ResultHandler<QVector<mi::Variable>>& handler) = 0;
    /// One row for each Fortran module. openValue() accepts their names.
    virtual void modules(RankId rank, FrameId frame, const ResultHandler<QVector<mi::Variable>>& handler) = 0;
    /// Refuses an expression that assigns, as do all functions that take one, except assign().
    virtual void evaluate(RankId rank, FrameId frame, const QString& expression,
                          const ResultHandler<QString>& handler) = 0;
    /// Performs an assignment that the user has asked for, and gives the new value.
    virtual void assign(RankId rank, FrameId frame, const QString& expression,
                        const ResultHandler<QString>& handler) = 0;
    /// As `print`: assign() if the whole expression is an assignment, and otherwise evaluate().
    void print(RankId rank, FrameId frame, const QString& expression, const ResultHandler<QString>& handler);
    /// As evaluate() in the innermost frame of `function`, or else in the program's innermost one, but spares
    /// a rank of a large job the start of its gdb where it can. Otherwise it passes a handler to `askGdb`.
    virtual void peek(RankId rank, const QString& function, const QString& expression,
                      const ResultHandler<QString>& handler,
                      const std::function<void(const ResultHandler<QString>&)>& askGdb);
    /// The result of the function that the rank has just stepped out of; empty if there is none.
    [[nodiscard]] virtual QString returnedValue(RankId rank) const = 0;

    /// The rank's gdb keeps the value until it is closed, its frame is left or the process ends.
    virtual void openValue(RankId rank, FrameId frame, const QString& expression,
                           const ResultHandler<mi::ValueTree>& handler) = 0;
    virtual void valueParts(RankId rank, const QString& handle, int from, int to,
                            const ResultHandler<QVector<mi::ValueTree>>& handler) = 0;
    /// As valueParts(), with gdb's placeholders such as "[6]" instead of summaries. Scripts match them.
    virtual void plainParts(RankId rank, const QString& handle, int from, int to,
                            const ResultHandler<QVector<mi::ValueTree>>& handler) {
        valueParts(rank, handle, from, to, handler);
    }
    virtual void updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler) = 0;
    virtual void closeValue(RankId rank, const QString& handle) = 0;

    /// The input for ArrayLayout.
    virtual void describeArray(RankId rank, FrameId frame, const QString& expression,
                               const ResultHandler<QJsonValue>& handler) = 0;
    /// The rank's process stands still, so its memory can be read.
    [[nodiscard]] virtual bool readable(RankId rank) const = 0;
    virtual void readMemory(RankId rank, quint64 address, qsizetype size,
                            const ResultHandler<QByteArray>& handler) = 0;
    /// The paths of the loaded libraries that do not belong to the system or to MPI.
    [[nodiscard]] virtual QStringList ownLibraries(RankId rank) const = 0;

    virtual void gdbCommand(RankId rank, const QString& command, ResultHandler<QString> handler) = 0;
    /// As gdbCommand(), in the selected frame.
    virtual void console(RankId rank, const QString& command, const ResultHandler<QString>& handler) = 0;
};

/// The rank's selected frame. It has the language of the rank's line, even if its level is not known yet.
[[nodiscard]] FrameId currentFrame(const InspectorApi& inspector, const RankView& rank);

} // namespace stopline::replay
