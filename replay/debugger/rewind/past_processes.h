#pragma once

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/rewind_settings.h"
#include "replay/debugger/rewind/rewinder.h"

#include <map>

namespace stopline::replay {

/// Owns the past processes, and remembers where their live processes wait. Core owns it.
class PastProcesses : public QObject {
    Q_OBJECT
  public:
    /// In a larger job, a rank gets its second gdb only when it is shown or asked something.
    static constexpr int kMostRanksWithGdb = 8;

    explicit PastProcesses(RankTable& ranks);

    [[nodiscard]] const RewindSettings& settings() const { return m_settings; }
    void setSettings(const RewindSettings& settings) { m_settings = settings; }

    /// Forks a past process and makes it current. `present` is where the live process is.
    RankProcess* start(RankId rank, const Target& target, const RankArrival& present, bool deferGdb = false);
    /// These two return null if the rank is not in the past.
    [[nodiscard]] RankProcess* process(RankId rank) const;
    [[nodiscard]] const RankArrival* present(RankId rank) const;
    /// The event nearest to a past process at which a checkpoint of the live process shows the rank without
    /// replaying any of its code.
    [[nodiscard]] std::optional<EventIndex> nearestExactEvent(RankId rank) const;
    /// The live process has moved on unseen.
    void setPresent(RankId rank, const RankArrival& present);

    /// Stops the use of this job's checkpoints. An empty reason allows it again. With `rerun`, the ranks
    /// cannot even go on from where they are.
    void distrust(const QString& why, bool rerun) {
        m_distrust = why;
        m_mustRerun = rerun;
    }
    /// Gives up the user's assignments in past processes, which are about to be discarded.
    void discardChanges();
    [[nodiscard]] bool mustRerun() const { return m_mustRerun && m_ranks.inPast(); }
    /// Emits replayEnded() from the event loop, because a receiver may replace the job. `why` completes "rank
    /// N ...".
    void endLater(RankProcess* past, trace::PastEnd how, const QString& why);
    /// Why the checkpoints do not cover the job up to its present; empty if they do.
    [[nodiscard]] QString whyUnusable() const { return obstacle(true); }
    /// Why no rank of this job can use checkpoints. A log that has ended early can still serve earlier
    /// places.
    [[nodiscard]] QString whyNoHistory() const { return obstacle(false); }

  signals:
    /// The replay of a current past process cannot go on. `why` is a sentence without a full stop.
    void replayEnded(stopline::RankId rank, stopline::trace::PastEnd how, const QString& why);
    void changesDiscarded();
    /// A past process waits for a message that domino logging has dropped.
    void contentsMissing(stopline::RankId rank, quint64 position);

  private:
    struct Entry {
        QPointer<RankProcess> process;
        RankArrival present;
    };
    [[nodiscard]] QString obstacle(bool upToPresent) const;
    void onStatus(RankProcess* past, const agent::ReplayStatus& before, const agent::ReplayStatus& now);

    RankTable& m_ranks;
    RewindSettings m_settings;
    std::map<RankId, Entry> m_entries;
    QString m_distrust;
    bool m_mustRerun = false;
};

/// Describes a stop of which only the place is known.
[[nodiscard]] RankArrival unrememberedStop(const RankProcess& process);

} // namespace stopline::replay
