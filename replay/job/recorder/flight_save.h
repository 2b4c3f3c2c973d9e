// One save of a flight recorder: it has the agents keep their checkpoints, and stores the suspects' images.
#pragma once

#include "gdbmi/agent/link/agent_link.h"
#include "replay/job/recorder/flight_options.h"
#include "replay/recording/recording_file.h"

#include <QElapsedTimer>
#include <QPointer>
#include <QTimer>

#include <atomic>
#include <thread>

namespace stopline::replay {

class ImageSigner;

using FlightLinks = std::map<RankId, QPointer<agent::AgentLink>>;

/// The recording that is being written.
struct FlightFile {
    /// Returns why the chunk could not be written, or nothing.
    std::function<QString(ChunkType type, RankId rank, std::string_view bytes, std::uint64_t position)> add;
    /// Writes all that has been fetched, and returns the path of the unfinished file.
    std::function<QString()> flush;
};

class FlightSave : public QObject {
    Q_OBJECT
  public:
    /// Starts at once. `serial` counts the saves of the job. A rank gets a further image shortly before its
    /// event in `visited`.
    FlightSave(FlightLinks links, FlightFile file, FlightOptions options, std::optional<RankId> failed,
               std::uint64_t serial, QObject* parent, const std::map<RankId, EventIndex>& visited = {});
    ~FlightSave() override;
    FlightSave(const FlightSave&) = delete;
    FlightSave& operator=(const FlightSave&) = delete;

    /// What has been stored stays usable. `why` follows "because".
    void stop(const QString& why);
    /// Those that have at least their newest image.
    [[nodiscard]] const QVector<int>& savedRanks() const { return m_saved; }
    [[nodiscard]] std::uint64_t bytes() const { return m_bytes; }
    [[nodiscard]] qint64 elapsedMs() const { return m_clock.elapsed(); }

  signals:
    void said(const QString& text);
    void advanced(); ///< bytes() has grown
    void finished();

  private:
    void onFetched();
    void findRanks(const QString& path);
    void enqueue(const std::vector<RankId>& ranks);
    void requestImage();
    void onData(RankId rank, agent::DataHeader header, const QByteArray& bytes);
    void skipRank(const QString& why);
    void finish();

    FlightLinks m_links;
    FlightFile m_file;
    FlightOptions m_options;
    std::optional<RankId> m_failed;
    std::uint64_t m_serial;
    QElapsedTimer m_clock;
    QTimer m_patience; ///< for the agents' traces, and then for each piece of an image
    std::size_t m_fetching = 0;
    std::vector<RankId> m_queue;
    std::size_t m_rank = 0;                ///< index into m_queue
    std::uint64_t m_age = 0;               ///< of the rank's next image
    std::unique_ptr<ImageSigner> m_signer; ///< of the awaited image
    bool m_awaitsImage = false;
    bool m_queueIsComplete = false;
    bool m_finished = false;
    QVector<int> m_saved;
    std::uint64_t m_bytes = 0;
    std::atomic<bool> m_cancelled{false};
    std::thread m_analysis;
};

} // namespace stopline::replay
