#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "replay/debugger/job/rank_process.h"
#include "replay/protocol/seek_protocol.h"
#endif

#include <QObject>

namespace stopline::replay {

/// Sends queries to the seeker of one rank. The live RankProcess owns it. A link must have only one,
/// because the client numbers the queries.
class SeekClient : public QObject {
    Q_OBJECT
  public:
    using Handler = std::function<void(const seek::Answer&)>;

    explicit SeekClient(RankProcess& live);

    /// The handler is called from the event loop for each partial answer and for the last one, unless the
    /// process is deleted first.
    void ask(seek::Query query, Handler handler);
    /// The open queries get errors as their answers.
    void cancel();
    /// A verification does not count, since it has its own process.
    [[nodiscard]] bool isBusy() const { return m_open.contains(m_lastSearch); }
    /// Like cancel(), but only up to the last open scan, if there is one.
    void cancelScans();

  signals:
    void progressed(const QString& text);

  private:
    void onData(agent::DataHeader header, const QByteArray& bytes);
    void failAll();

    RankProcess& m_live;
    quint64 m_asked = 0;
    quint64 m_lastSearch = 0;
    quint64 m_lastScan = 0;
    std::map<quint64, Handler> m_open;
};

} // namespace stopline::replay
