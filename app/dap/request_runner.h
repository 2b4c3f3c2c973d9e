#pragma once

#include "app/dap/client.h"
#include "app/dap/request.h"
#include "app/dispatch/invocation.h"
#include "gdbmi/base/tasks/object_list.h"

namespace stopline::app::dap {

/// Runs requests side by side, each as an Invocation. It reports their progress, and serves `cancel`. Adapter
/// owns it.
class RequestRunner : public QObject {
  public:
    RequestRunner(Client& client, Dispatcher& dispatcher);
    ~RequestRunner() override { abandonAll(); }

    void add(RequestType type);
    /// Starts a verb that no response waits for. The invocation deletes itself when it has finished.
    QPointer<Invocation> startVerb(const QString& verb, const std::function<void(const Reply&)>& done);
    /// Drops all handlers without a response. A handler must not call it.
    void abandonAll();

  private:
    void onReceived(const Incoming& incoming);
    [[nodiscard]] Status admit(const Incoming& incoming) const;
    Invocation* create(const ScriptLine& line);
    void reportProgress(Invocation* invocation);
    Task<> cancel(Context& c, Request& request);

    Client& m_client;
    Dispatcher& m_dispatcher;
    std::map<QString, RequestType> m_types;
    ObjectList<Invocation> m_invocations;
    std::map<qint64, Invocation*> m_byRequest;
    std::map<QString, Invocation*> m_byProgress;
    qint64 m_progressCount = 0;
};

} // namespace stopline::app::dap
