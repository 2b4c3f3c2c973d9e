#pragma once

#include "app/remote/line_reader.h"
#include "app/remote/run_folder.h"
#include "app/remote/run_protocol.h"

#include <QLocalSocket>
#include <QTimer>

#include <functional>

namespace stopline::app {

/// One request to a served run. It deletes itself after its last event. Deleting it earlier leaves the
/// request running.
class RunClient : public QObject {
  public:
    using Handler = std::function<void(const RunEvent&)>;

    /// The handler is called from the event loop.
    RunClient(RunAddress address, const RunRequest& request, QObject* parent, Handler handler = {});
    ~RunClient() override;

    /// Asks the server to cancel the request. Its last event still comes.
    void cancel();

  private:
    void send(const RunRequest& request);
    void receive();
    void deliver(const RunEvent& event);

    RunAddress m_address;
    Handler m_handler;
    QLocalSocket m_socket;
    LineReader m_reader{std::numeric_limits<int>::max()};
    QTimer m_silence;
    int m_number = 0;
    bool m_cancelled = false;
    bool m_ended = false;
};

} // namespace stopline::app
