#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/model/recording/kept_trace.h"

#include <QDeadlineTimer>
#include <QObject>
#include <QTimer>

#include <functional>
#include <map>

namespace stopline::replay {

struct Core;
struct KeptRange;
class CurrentRecording;
class Notices;
class PastProcesses;
class RankTable;
class SessionEvents;
class StoplineSelection;
class TimelineReload;

/// Decides how many events of a job or a recording are in the timeline, and replaces that when the range
/// changes. RecordSystem owns it.
class PartialLoader final : public QObject, public PartialLoadApi {
    Q_OBJECT
  public:
    /// Its argument is false if the load was cancelled, or if its job has gone.
    using Done = std::function<void(bool)>;

    PartialLoader(Core& core, CurrentRecording& recording, StoplineSelection& selection);
    ~PartialLoader() override;

    void allow() override { m_isAllowed = true; }
    [[nodiscard]] bool isAllowed() const { return m_isAllowed; }
    Task<> loadEarlier() override;
    Task<> loadAll() override;
    void cancel() override;
    [[nodiscard]] std::shared_ptr<void> keepAll() override { return m_keepAll; }
    void leaveEvents() override;

    /// These two work as the tasks do. `done` may be called at once.
    void loadEarlier(Done done);
    void loadAll(Done done);

    /// Call it for each live process.
    void watch(RankProcess* rank);
    /// The agents will leave soon, so this and each later pull also fetch the earlier events.
    void expectEnd();
    /// Call it before the processes are deleted. Without expectEnd(), the earlier events count as dropped.
    void releaseJob();
    /// The timeline has the last events of these traces. Nothing happens if there are none.
    void useTraces(KeptTraces traces);

    /// Returns false if the rank's trace must wait for idle(). If the trace does not continue the timeline,
    /// this schedules a load.
    [[nodiscard]] bool admits(const RankProcess& rank);
    /// Returns true if a load is under way or scheduled.
    [[nodiscard]] bool isBusy() const { return m_reload != nullptr || m_quiet.isActive(); }
    /// Returns true if a later load may read the links' blocks again.
    [[nodiscard]] bool needsBlocks() const { return m_mode != Mode::Whole || m_hasExcerpts; }
    /// Returns true if the rank's events have not come from its link's image, which must then not be read.
    [[nodiscard]] bool hasReadKeptTrace(RankId rank) const { return m_keptEnds.contains(rank); }
    /// It is true while a load emits SessionEvents::timelineReplaced(). The execution is still the same.
    [[nodiscard]] bool isReplacing() const { return m_isReplacing; }

  signals:
    void idle();
    /// A run without processes has got all its events.
    void keptEventsLoaded();

  private:
    enum class Mode : std::uint8_t {
        Small,  ///< Stops load all events, until the job has many unread ones.
        Recent, ///< Stops load the last events.
        Whole,  ///< Stops load all events for the rest of the job.
    };

    void beginJob(const JobStart& how);
    void abandon();
    void dropLoad();
    void onProgress(const agent::RankStatus& before, const agent::RankStatus& now);
    void onAgentGone(const RankProcess& rank);
    void reloadSoon();
    void onQuiet();
    [[nodiscard]] std::uint64_t recentEvents() const;
    /// Returns how many events of each rank a load of all events reads, or 0 if that has no limit.
    [[nodiscard]] std::uint64_t eventsOfFullLoad() const;
    [[nodiscard]] std::uint64_t loadedEvents(RankId rank) const;
    [[nodiscard]] std::vector<std::uint64_t> reportedEvents() const;
    [[nodiscard]] std::vector<KeptRange> keptRanges() const;
    void startAll();
    void start(const std::vector<RankProcess*>& fetched);
    void finish();
    /// Returns an empty text if the load has read the kept traces up to the events on show.
    [[nodiscard]] QString whyIncomplete(TimelineReload& reload) const;
    void tellWaiters(bool isLoaded);

    SessionEvents& m_events;
    Notices& m_notices;
    const RankTable& m_ranks;
    const PastProcesses& m_pasts;
    CurrentRecording& m_recording;
    StoplineSelection& m_selection;

    bool m_isAllowed = false;
    std::shared_ptr<void> m_keepAll = std::make_shared<bool>();
    Mode m_mode = Mode::Whole;
    std::uint64_t m_reported = 0; ///< The agents have reported this many events in total.
    std::uint64_t m_range = 0;    ///< The last load of earlier events has asked each rank for this many.
    bool m_wantsAll = false;      ///< The present or the last load was one of all events.
    bool m_isEnding = false;
    bool m_keepsFullTraces = false;
    bool m_hasExcerpts = false;
    bool m_isReplacing = false;
    std::map<RankId, std::uint32_t> m_serials;  ///< See TimelineReload::serials().
    std::map<RankId, std::uint64_t> m_keptEnds; ///< See TimelineReload::keptEnds().
    KeptTraces m_kept; ///< It is empty unless the timeline is partial and its run has no processes.
    std::unique_ptr<TimelineReload> m_reload;
    std::vector<Done> m_waiters;
    QTimer m_quiet; ///< It gathers the stops of many ranks for one load.
    QDeadlineTimer m_latestLoad;
};

} // namespace stopline::replay
