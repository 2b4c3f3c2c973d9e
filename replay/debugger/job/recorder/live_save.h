// Writes a job that runs under the debugger as a recording with images, as the flight recorder would.
#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/job/recorder/flight_save.h"
#include "replay/debugger/job/recorder/session_save.h"
#include "replay/protocol/seek_protocol.h"

#include <functional>
#include <set>

namespace stopline::replay {

class ProgramKeeper;

/// What the session knows of the run.
struct RunToSave {
    LaunchSpec spec;
    FlightLinks links;                    ///< These are the links of all live processes.
    std::vector<int> imaged;              ///< These ranks get images, the most important first.
    std::map<RankId, EventIndex> visited; ///< See SaveOrder::visited.
    std::map<RankId, QByteArray> values;  ///< These are the values of earlier jobs, which may reach further.
    std::map<int, QByteArray> outputs;
    QByteArray input;
    bool inputEnded = false;
    std::string places; ///< See encodePlaces().
    QByteArray files;   ///< This is the ranks' STOPLINE_FILES. It is empty if files are not protected.
    /// Asks a rank's agent. If it is set, the file gets the data logs, and can serve as a good run.
    std::function<void(RankId, const seek::Query&, const std::function<void(const seek::Answer&)>&)> ask = {};
    bool needsData = false; ///< The save fails without the data logs.
    bool hasFailed = false; ///< A rank has failed, or the job is deadlocked.
};

/// RunSaver owns it. The ranks may run on during the save. Their traces are fetched after their images, and
/// so cover them.
class LiveSave final : public SessionSave {
  public:
    explicit LiveSave(RunToSave run);
    ~LiveSave() override;
    LiveSave(const LiveSave&) = delete;
    LiveSave& operator=(const LiveSave&) = delete;

  private:
    void begin() override;
    void onImagesSaved();
    void releaseImages();
    void fetchRank();
    void onPulled();
    void fetchBlocks();
    void onBlocks(const QByteArray& bytes);
    void fetchData();
    void onData(const seek::Answer& answer);
    void writeRank();
    void writeJob();
    [[nodiscard]] agent::AgentLink* link() const { return m_next->second; }

    RunToSave m_run;
    std::unique_ptr<FlightSave> m_images;
    QVector<int> m_saved;
    FlightLinks::const_iterator m_next; ///< The trace of this rank is being fetched.
    std::unique_ptr<QObject> m_fetch;   ///< It receives the answers of that rank.
    trace::RankImage m_image;
    std::uint64_t m_blocksEnd = 0;
    trace::LogPosition m_data; ///< That rank's data log is written up to here.
    std::size_t m_stream = 0;
    std::set<SiteKey> m_keys;
    std::shared_ptr<ProgramKeeper> m_programs;
    QTimer m_patience;
};

} // namespace stopline::replay
