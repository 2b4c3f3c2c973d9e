#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/images/image_writer.h"
#include "replay/agent/images/live_end.h"
#include "replay/agent/images/own_libraries.h"
#include "replay/agent/logs/data_log_files.h"
#include "replay/agent/past/checkpoint_set.h"
#include "replay/protocol/checkpoint_image.h"
#include "replay/protocol/commands.h"
#include "replay/protocol/host/agent_mapping.h"

namespace stopline::agent {

/// The agent's part of the flight recorder and of `save`: it writes images of the rank's final state, and of
/// its checkpoints with their logs. RecorderService owns it. The objects that the constructor gets must
/// outlive it.
class FlightService {
  public:
    /// `holds` are bits of recorder_holds.h. They are 0 under a debugger, which stops the rank itself.
    FlightService(Connection& recorder, Mapping& mapping, trace::DataControl& control, DataLogFiles& files,
                  CheckpointSet& checkpoints, std::uint32_t holds);

    [[nodiscard]] OwnLibraries& libraries() { return m_libraries; }
    /// Takes the commands keep, save, write, unstop and resume, and ignores others.
    void obey(const Command& command);
    /// Call it whenever the rank may have advanced.
    void update();
    void reaped(pid_t pid, int status);
    /// Returns true while checkpoints are kept for a save. The log must not be discarded meanwhile.
    [[nodiscard]] bool keeps() const { return !m_kept.empty(); }
    /// A job that goes on afterwards is being saved.
    [[nodiscard]] bool watchesPause() const { return m_pauseBegin != 0; }

  private:
    /// A sleeping fork of a checkpoint, which outlasts the checkpoint if the rank runs on.
    struct Kept {
        std::unique_ptr<ReplayProcess> process;
        trace::CheckpointInfo checkpoint;
        trace::LogPosition logEnd;
    };

    void keep(const flight::KeepRequest& request);
    void stopRank(const flight::KeepRequest& request, flight::Kept& answer);
    void keepCheckpoints(std::uint64_t nearEvent, flight::Kept& answer);
    [[nodiscard]] std::vector<trace::CheckpointInfo> chooseCheckpoints(std::uint64_t nearEvent) const;
    [[nodiscard]] std::uint64_t loggedEvent() const;
    [[nodiscard]] std::unique_ptr<ImageWriter> prepareImage(const flight::SaveRequest& request);
    void followWriter();
    /// Lets the stopped rank go on. `why` follows "because".
    void releaseRank(const std::string& why);
    void letRankGoOn(bool isForTimer);
    [[nodiscard]] std::int64_t pauseLimit() const;
    void watchTimers();
    void resume(const flight::ResumeRequest& request);

    Connection& m_recorder;
    Mapping& m_mapping;
    trace::DataControl& m_control;
    DataLogFiles& m_files;
    CheckpointSet& m_checkpoints;
    OwnLibraries m_libraries;
    std::optional<FileDescriptor> m_pmixConnection; ///< looked for once, after MPI_Init
    std::vector<Kept> m_kept;                       ///< newest first
    std::vector<ImageRing> m_rings;
    LiveEnd m_live;
    FinalState m_finalState;
    std::string m_whyReleased; ///< Why the rank was released before its final state was written.
    std::unique_ptr<ImageWriter> m_writer;
    std::int64_t m_progressTime = 0;
    std::int64_t m_pauseBegin = 0; ///< 0 unless the program's timers limit the present save
    std::int64_t m_jobLimit = 0;   ///< the end of that pause by the timers of all ranks
    trace::LogPosition m_logEnd;
    std::uint64_t m_lastEvent = 0;
    bool m_mustGoOn = false;    ///< a timer has ended the pause of the present save
    bool m_records;             ///< the rank runs under a flight recorder
    bool m_hasSeenInit = false; ///< the rank has loaded its libraries
};

} // namespace stopline::agent
