#pragma once

#include "replay/debugger/session/api/uses.h"

#include <set>

namespace stopline::app {

[[nodiscard]] bool hasEnded(replay::RankPhase phase);
/// The job counts as gone only when its launcher and its checkpoints are gone too.
[[nodiscard]] bool jobIsGone(replay::Uses<replay::RankApi> session);

/// Follows requests that outlive their command. Right after `continue` or `run`, the session still shows the
/// previous stop or job, and a later `wait` must not take that for the next one. The dispatcher owns it.
class RunTracker : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::JobApi>;

    explicit RunTracker(Access session);

    /// Each of these is called just before the request that it names.
    void expectLaunch();
    void expectResume();
    void expectOperation();
    /// The request has been answered without a launch, or without resuming the ranks.
    void dropLaunch();
    void dropResume();

    /// Returns true if no rank of the requested launch has been seen yet.
    [[nodiscard]] bool launching() const { return m_launching; }
    /// Returns true if a rank of the last launch has run.
    [[nodiscard]] bool hasBegun() const { return m_begun; }
    /// Returns true if the last launch has come to nothing: no rank has run, and none will.
    [[nodiscard]] bool neverBegan() const;
    /// Returns whether a launch that comes to nothing fails the script.
    [[nodiscard]] bool launchRequired() const { return m_launchRequired; }
    void setLaunchRequired(bool required) { m_launchRequired = required; }

    /// Returns true if the rank was told to run, and has not been seen running.
    [[nodiscard]] bool resuming(RankId rank) const { return m_resuming.contains(rank); }
    [[nodiscard]] bool anyResuming() const { return !m_resuming.empty(); }
    /// Returns the ranks that the last resume was to move.
    [[nodiscard]] const QVector<RankId>& moved() const { return m_moved; }
    /// Returns true if some of those ranks have not gone on.
    [[nodiscard]] bool someStayed() const { return m_stayed; }

    /// Returns true if the requested operation has not finished. ControlApi::operation() may not show it yet.
    [[nodiscard]] bool operationPending() const { return m_operationInLaunch == m_session.job().launches(); }

    /// Returns true if the `commands` of a breakpoint or a `display` are due or under way, so a stop is not
    /// final yet.
    [[nodiscard]] bool acting() const { return m_acting; }
    void setActing(bool acting);
    /// Returns true if a question waits for the user's answer. No wait times out meanwhile.
    [[nodiscard]] bool asking() const { return m_asking; }
    void setAsking(bool asking);

  signals:
    /// A setter has been called. The other changes come with an event of the session.
    void changed();

  private:
    void noteRank(RankId rank);
    void noteAllRanks();
    void clearResume();
    [[nodiscard]] bool showsPreviousJob() const;

    Access m_session;
    bool m_launching = false;
    bool m_launchRequired = false;
    bool m_begun = false; ///< It is true if a rank of the last launch has run.
    std::uint32_t m_launchesBefore = 0;
    std::set<RankId> m_resuming;
    QVector<RankId> m_moved;
    bool m_stayed = false;
    bool m_acting = false;
    bool m_asking = false;
    /// A restart drops an operation without reporting its end, so the request holds for one launch.
    std::optional<std::uint32_t> m_operationInLaunch;
};

} // namespace stopline::app
