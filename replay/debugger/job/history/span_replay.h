// One joint replay that leaves the images of some ranks in a folder.
#pragma once

#include "replay/debugger/job/history/extracted_file.h"
#include "replay/debugger/job/history/joint_run.h"
#include "replay/debugger/job/history/replay_verdict.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/job/job.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/job/stored/saved_ranks.h"

#include <QElapsedTimer>
#include <QTimer>

namespace stopline::replay {

/// The time and the ranks that a joint replay saves. The times are as in history::ReplayPlan.
struct SpanExtent {
    history::ImageSet set = {};
    std::int64_t fromNs = INT64_MIN;
    std::int64_t toNs = INT64_MAX;
    std::int64_t focusNs = INT64_MAX;
    std::vector<std::int32_t> ranks = {}; ///< The most important rank is first.
    bool isSnapshot = false;
    std::uint64_t endSet = 0;
    std::vector<std::uint64_t> frontier = {}; ///< It is as in StepTime, if the span ends with a time step.
};

struct SpanOrder {
    QString recording = {};
    std::shared_ptr<const RecordingFile> file = {};
    StoredHistory history = {};
    std::vector<SavedRank> recorded = {};         ///< The flight recorder has saved these ranks.
    std::shared_ptr<const KeptProgram> kept = {}; ///< It may be null.
    SpanExtent extent = {};
    std::shared_ptr<const QTemporaryDir> folder = {}; ///< All hosts of the replay must see it.
    QString logDirectory = {};
    QStringList launcher = {}; ///< It includes the arguments. If it is empty, all ranks run on this host.
    Installation installation = {};
};

struct PlannedSpan {
    SpanOrder order;
    history::JointPlan plan;
    std::map<std::int32_t, std::vector<std::string>> keyNames;

    /// It reads the history, so a window calls it on another thread. It throws HistoryError.
    [[nodiscard]] static PlannedSpan of(SpanOrder order);
};

/// Its creator owns it, and destroying it ends the replay.
class SpanReplay : public QObject {
    Q_OBJECT
  public:
    /// A clause that says why there are no images, and a sentence of advice for `stopline replay`, or none.
    struct Failure {
        QString text = {};
        QString advice = {};
    };

    explicit SpanReplay(PlannedSpan planned);

    /// Returns why it cannot start, or nothing.
    [[nodiscard]] QString start();
    /// Ends the replay without waiting for it, and then deletes this object. No signal follows.
    void discard();
    /// Returns false while the ranks are being restored, or wait in the launcher's queue.
    [[nodiscard]] bool isReplaying() const { return m_run->progress().has_value(); }

    // These hold after finished().
    [[nodiscard]] const std::optional<Failure>& failure() const { return m_failure; }
    /// A snapshot has none, and neither has a replay that could not begin.
    [[nodiscard]] const std::optional<ReplayVerdict>& verdict() const { return m_verdict; }
    /// The images of a rank follow each other, the newest first.
    [[nodiscard]] const std::vector<ExtractedFile::Image>& images() const { return m_images; }
    /// These sentences name what the images lack.
    [[nodiscard]] const QStringList& notes() const { return m_notes; }

  signals:
    void progressed(const QString& text);
    void finished();

  private:
    void showProgress();
    void onReplayed();
    [[nodiscard]] std::optional<Failure> whyIncomplete() const;
    [[nodiscard]] std::optional<Failure> addImagesOf(std::int32_t rank);

    PlannedSpan m_planned;
    /// It is declared after the order, so that it ends before the folder is removed.
    std::unique_ptr<JointRun> m_run;
    QTimer m_progress;
    QElapsedTimer m_replayClock;
    std::optional<Failure> m_failure;
    std::optional<ReplayVerdict> m_verdict;
    std::vector<ExtractedFile::Image> m_images;
    QStringList m_notes;
};

} // namespace stopline::replay
