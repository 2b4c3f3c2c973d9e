#pragma once

#include "app/batch/stop_actor.h"
#include "app/dispatch/invocation.h"
#include "app/dispatch/script_text.h"
#include "app/serve/served_request.h"
#include "gdbmi/base/tasks/object_list.h"

namespace stopline::app {

/// Performs the verbs of several requests on one dispatcher, as a script would. The requests take turns.
/// RunServer owns it.
class RequestPerformer : public QObject {
    Q_OBJECT
  public:
    explicit RequestPerformer(Dispatcher& dispatcher);
    ~RequestPerformer() override;

    /// The request must exist until it has finished.
    void start(ServedRequest& request, const Script& script);
    /// Returns the request whose turn it is, or null.
    [[nodiscard]] ServedRequest* current() const { return m_turns.value(0); }
    /// Call it for a stop between two requests.
    void showDisplays();

  signals:
    /// A display or a command of a breakpoint has answered.
    void acted(const stopline::app::ScriptLine& line, const stopline::app::Reply& reply);
    void verbStarted(const QString& text);
    /// The job has ended after `quit`. The last event of that request follows.
    void quit(int code);
    /// A request has given up its turn or has ended, or `quit` has begun.
    void turnsChanged();

  private:
    Task<> perform(Context& c, ServedRequest& request, Script script);
    /// Performs a read-only request, after which the ranks are where they began.
    Task<int> performInPlace(Context& c, ServedRequest& request, const Script& script, QJsonObject& trust);
    Task<int> performLines(Context& c, ServedRequest& request, const Script& script, QJsonObject& trust);
    Task<> awaitTurn(Context& c, ServedRequest& request, const ScriptLine& line);
    Task<Reply> performLine(Context& c, ServedRequest& request, const ScriptLine& line);
    Task<std::optional<Error>> awaitConsequences(Context& c, const ServedRequest& request,
                                                 const ScriptLine& line, std::uint32_t launchesBefore);
    Task<> endRun(Context& c, int code);
    void giveUpTurn(ServedRequest& request);
    [[nodiscard]] bool isAbandoned(const ServedRequest& request) const {
        return m_quitting || request.isCancelled();
    }
    [[nodiscard]] QString whyRefused(const ServedRequest& request, const ScriptLine& line);

    Dispatcher& m_dispatcher;
    replay::UsesAll m_session;
    StopActor m_actor;
    ObjectList<Invocation> m_requests;
    QList<ServedRequest*> m_turns;
    bool m_quitting = false;
};

} // namespace stopline::app
