#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/inspector_api.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/language/language.h"
#include "replay/debugger/session/stops/kept_values.h"

#include <QObject>
#include <QString>
#include <QVector>

#include <functional>

namespace stopline::replay {

struct Core;
class RankTable;
class SessionEvents;
class UnknownNames;

/// Answers the questions of InspectorApi through a rank's gdb, in the language of the frame. StopSystem owns
/// it. A request for a rank that is not stopped fails from the event loop.
class VariableInspector final : public QObject, public InspectorApi {
    Q_OBJECT

  public:
    explicit VariableInspector(Core& core);

    Task<QVector<mi::Frame>> stack(RankId rank) override;
    Task<QVector<mi::Variable>> variables(RankId rank, FrameId frame) override;
    Task<EvaluatedValue> evaluate(RankId rank, FrameId frame, const QString& expression) override;
    Task<EvaluatedValue> assign(RankId rank, FrameId frame, const QString& expression) override;
    Task<EvaluatedValue> peek(RankId rank, QString function, QString expression) override;
    Task<mi::ValueTree> openValue(RankId rank, FrameId frame, const QString& expression) override;
    Task<QVector<mi::ValueTree>> valueParts(RankId rank, const QString& handle, int from, int to) override;
    Task<QVector<mi::ValueTree>> plainParts(RankId rank, const QString& handle, int from, int to) override;
    Task<QVector<mi::ValueChange>> updateValues(RankId rank) override;
    void closeValue(RankId rank, const QString& handle) override;
    [[nodiscard]] QString returnedValue(RankId rank) const override;
    Task<QString> gdbCommand(RankId rank, const QString& command) override;

    Task<EvaluatedValue> console(RankId rank, const QString& command) override;
    Task<QVector<mi::Variable>> modules(RankId rank, FrameId frame) override;
    [[nodiscard]] bool readable(RankId rank) const override;
    Task<QByteArray> readMemory(RankId rank, quint64 address, qsizetype size) override;
    [[nodiscard]] QStringList ownLibraries(RankId rank) const override;

    /// As Language::locate().
    void callHelper(RankId rank, FrameId frame, const char* name, const QJsonArray& arguments,
                    const ResultHandler<QJsonValue>& handler);
    Task<QJsonValue> describeArray(RankId rank, FrameId frame, const QString& expression) override;

    Task<QVector<mi::Frame>> mainThreadStack(RankId rank) override;
    void selectFrame(RankId rank, const std::optional<mi::Frame>& frame) override;
    [[nodiscard]] std::optional<mi::Frame> selectedFrame(RankId rank) const override;

  signals:

    /// The arguments are those of AssignmentLog::add().
    void assigned(const stopline::replay::RankProcess& rank, const QString& expression, int frame);

  private:
    enum class PartTexts : std::uint8_t { Summaries, Placeholders };

    Task<QVector<mi::ValueTree>> listParts(RankId rank, const QString& handle, int from, int to,
                                           PartTexts texts);
    /// Makes `handler` emit assigned() first, if the expression is an assignment and succeeds.
    template <typename T>
    ResultHandler<T> loggingAssignment(RankProcess* rank, const Language& language, mi::Scope scope,
                                       const QString& expression, ResultHandler<T> handler,
                                       bool isCall = false);
    /// Calls `work` with the stopped process and the frame's language and context, or else `handler` with the
    /// reason.
    template <typename T, typename Work>
    void enterFrame(RankId rank, FrameId frame, const ResultHandler<T>& handler, const Work& work);
    /// Like enterFrame(), as a task. `work` also gets the handler that ends the task.
    template <typename T, typename Work>
    Task<T> inFrame(RankId rank, FrameId frame, const Work& work);
    /// Unwinds to the user's innermost frame, once for each stop. The level is 0 if there is no such frame.
    static void findUserFrame(RankProcess* rank, const std::function<void(FrameId)>& handler);

    const RankTable& m_ranks;
    SessionEvents& m_events;
    std::map<RankId, mi::Frame> m_selected;
    KeptValueTable m_kept;
    PerJob<UnknownNames> m_unknownNames;
};

} // namespace stopline::replay
