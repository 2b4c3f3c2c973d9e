// Replays a part of a long history, and writes an ordinary flight recording of some ranks.
#pragma once

#include "replay/debugger/job/history/history_options.h"
#include "replay/debugger/job/history/span_replay.h"
#include "replay/debugger/job/history/step_time.h"
#include "replay/debugger/job/recorder/session_save.h"

namespace stopline::replay {

/// One run of `stopline replay` on a history. The subcommand owns it, and starts it with
/// SessionSave::start().
class Extraction final : public SessionSave {
  public:
    Extraction(QString recording, ExtractionOptions options, Installation installation);

    /// There is a verdict once the replay is over. A snapshot has none.
    [[nodiscard]] const std::optional<ReplayVerdict>& verdict() const { return m_verdict; }

  private:
    void begin() override;
    // These return why the extraction cannot go on, or nothing.
    [[nodiscard]] QString openRecording();
    [[nodiscard]] QString chooseRanks();
    [[nodiscard]] QString findStep();
    [[nodiscard]] QString findSet();
    [[nodiscard]] QString stayWithinEvents();
    [[nodiscard]] QString chooseTime();
    [[nodiscard]] QString startReplays();

    [[nodiscard]] bool isSnapshot() const { return m_options.last.count() == 0; }
    [[nodiscard]] QString savedRanksText() const;
    /// For SaveRecord::remarks.
    [[nodiscard]] QStringList remarks() const;
    [[nodiscard]] HistoryPart part() const;
    void onReplayed();

    QString m_recording;
    ExtractionOptions m_options;
    Installation m_installation;
    std::shared_ptr<RecordingFile> m_file = std::make_shared<RecordingFile>();
    StoredHistory m_history;
    std::shared_ptr<QTemporaryDir> m_images; ///< The folder lies beside the new file, where all hosts see it.
    std::shared_ptr<const KeptProgram> m_kept;
    std::vector<SavedRank> m_recorded; ///< The flight recorder has saved these ranks.
    std::vector<std::int32_t> m_saved; ///< The most important rank is first.
    StepTime m_step;                   ///< It is empty unless the part ends with a time step.
    history::ImageSet m_set;
    std::int64_t m_fromNs = 0;
    std::int64_t m_toNs = 0;
    std::unique_ptr<SpanReplay> m_replay;
    std::optional<ReplayVerdict> m_verdict;
};

} // namespace stopline::replay
