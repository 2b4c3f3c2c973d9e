#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/inspector_api.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/language/language.h"

#include <QObject>
#include <QString>
#include <QVector>

#include <functional>

namespace stopline::replay {

struct Core;
class RankTable;
class SessionEvents;
class UnknownNames;

class VariableInspector final : public QObject, public InspectorApi {
    Q_OBJECT

  public:
    explicit VariableInspector(Core& core);

    void stack(RankId rank, const ResultHandler<QVector<mi::Frame>>& handler) override;
    void variables(RankId rank, FrameId frame, const ResultHandler<QVector<mi::Variable>>& handler) override;
    void evaluate(RankId rank, FrameId frame, const QString& expression,
                  const ResultHandler<QString>& handler) override;
    void assign(RankId rank, FrameId frame, const QString& expression,
                const ResultHandler<QString>& handler) override;
    void peek(RankId rank, const QString& function, const QString& expression,
              const ResultHandler<QString>& handler,
              const std::function<void(const ResultHandler<QString>&)>& askGdb) override;
    void openValue(RankId rank, FrameId frame, const QString& expression,
                   const ResultHandler<mi::ValueTree>& handler) override;
    void valueParts(RankId rank, const QString& handle, int from, int to,
                    const ResultHandler<QVector<mi::ValueTree>>& handler) override;
    void plainParts(RankId rank, const QString& handle, int from, int to,
                    const ResultHandler<QVector<mi::ValueTree>>& handler) override;
    void updateValues(RankId rank, const ResultHandler<QVector<mi::ValueChange>>& handler) override;
    void closeValue(RankId rank, const QString& handle) override;
    [[nodiscard]] QString returnedValue(RankId rank) const override;
    void gdbCommand(RankId rank, const QString& command, ResultHandler<QString> handler) override;

    void console(RankId rank, const QString& command, const ResultHandler<QString>& handler) override;
    void modules(RankId rank, FrameId frame, const ResultHandler<QVector<mi::Variable>>& handler) override;
    [[nodiscard]] bool readable(RankId rank) const override;
    void readMemory(RankId rank, quint64 address, qsizetype size,
                    const ResultHandler<QByteArray>& handler) override;
    [[nodiscard]] QStringList ownLibraries(RankId rank) const override;

    /// As Language::locate().
    void callHelper(RankId rank, FrameId frame, const char* name, const QJsonArray& arguments,
                    const ResultHandler<QJsonValue>& handler);
    void describeArray(RankId rank, FrameId frame, const QString& expression,
                       const ResultHandler<QJsonValue>& handler) override;

    void mainThreadStack(RankId rank, const ResultHandler<QVector<mi::Frame>>& handler) override;
    void selectFrame(RankId rank, const std::optional<mi::Frame>& frame) override;
    [[nodiscard]] std::optional<mi::Frame> selectedFrame(RankId rank) const override;

  signals:

    /// The arguments are those of AssignmentLog::add().
    void assigned(const stopline::replay::RankProcess& rank, const QString& expression, int frame);

  private:
    enum class PartTexts : std::uint8_t { Summaries, Placeholders };

    void listParts(RankId rank, const QString& handle, int from, int to, PartTexts texts,
                   const ResultHandler<QVector<mi::ValueTree>>& handler);
    /// Makes `handler` emit assigned() first, if the expression is an assignment and succeeds.
    template <typename T>
    ResultHandler<T> loggingAssignment(RankProcess* rank, const Language& language, mi::Scope scope,
                                       const QString& expression, ResultHandler<T> handler,
                                       bool isCall = false);
    /// Calls `work` with the stopped process and the frame's language and context, or else `handler` with the
    /// reason.
    template <typename T, typename Work>
    void inFrame(RankId rank, FrameId frame, const ResultHandler<T>& handler, const Work& work);
    /// Unwinds to the user's innermost frame, once a stop; 0 where there is none.
    static void findUserFrame(RankProcess* rank, const std::function<void(FrameId)>& handler);

    const RankTable& m_ranks;
    SessionEvents& m_events;
    std::map<RankId, mi::Frame> m_selected;
    PerJob<UnknownNames> m_unknownNames;
};

} // namespace stopline::replay
