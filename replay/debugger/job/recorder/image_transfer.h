// The way of one image from its agent into the recording.
#pragma once

#include "replay/debugger/job/recorder/flight_file.h"
#include "replay/debugger/link/agent_link.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/protocol/flight_protocol.h"

#include <QPointer>
#include <QTimer>

namespace stopline::replay {

/// FlightSave owns each transfer as a child.
class ImageTransfer : public QObject {
    Q_OBJECT
  public:
    enum class Outcome : std::uint8_t {
        Stored,
        Refused,   ///< The agent has refused it, but may have the rank's other images.
        AgentLost, ///< The agent has ended, or does not answer.
        Unwritten, ///< The recording has no room for the image.
    };

    /// Starts at once, and gives the image a key of its own. With `direct`, the agent writes into the file
    /// itself.
    ImageTransfer(RankId rank, agent::AgentLink& link, FlightFile file, flight::SaveRequest request,
                  bool direct);

    [[nodiscard]] std::uint64_t storedBytes() const { return m_stored; }
    /// The space in the file that the agent has yet to fill.
    [[nodiscard]] std::uint64_t pendingBytes() const { return m_space ? m_space->bytes - m_stored : 0; }
    /// The agent could not reach the file, and has sent the data.
    [[nodiscard]] bool wasSent() const { return m_wasSent; }
    /// The transfer asks this function how much of the disk the other transfers still need, before it takes
    /// space.
    std::function<std::uint64_t()> othersPendingBytes;

  signals:
    void advanced();
    /// It comes once. `why` follows "because".
    void finished(stopline::replay::ImageTransfer::Outcome outcome, const QString& why);

  private:
    void onData(agent::DataHeader header, const QByteArray& bytes);
    void onSize(std::uint64_t bytes);
    void freeSpace();
    void finish(Outcome outcome, const QString& why);

    RankId m_rank;
    QPointer<agent::AgentLink> m_link;
    FlightFile m_file;
    bool m_direct;
    QTimer m_patience;
    std::optional<ImageSpace> m_space;
    std::uint64_t m_stored = 0;
    bool m_wasSent = false;
    bool m_finished = false;
};

} // namespace stopline::replay
