#pragma once

#include "app/dap/adapter.h"
#include "replay/analyses/checks/findings/finding.h"

#include <QDeadlineTimer>
#include <QTimer>

#include <set>

namespace stopline::app::dap {

/// Keeps the client's picture of the threads equal to the ranks, whichever command moves them. Ranks stop one
/// by one, so it gathers the stops of a command and lets only the most relevant one move the editor. The
/// server owns it.
class StopReporter : public QObject {
    Q_OBJECT
  public:
    explicit StopReporter(Adapter& adapter);

    /// No stop is reported while held.
    void setHeld(bool held);
    /// Reports the focus as running, after a request that names `rank`. Ranks that do not move stop again.
    void expectResume(RankId rank);
    void expectPause();
    /// Moves the editor to the shown rank.
    void revealShownRank();

  signals:
    /// The rank's frames and values are no longer valid.
    void leftStop(stopline::RankId rank);
    /// All ranks have ended. This is reported as a stop, unless a receiver calls setHeld().
    void jobFinished();

  private:
    void onRankChanged(RankId rank);
    void leaveStop(RankId rank);
    void schedule();
    void report();
    void announceThreads();
    void refreshNames();
    [[nodiscard]] bool busy() const;
    [[nodiscard]] bool moving(RankId rank) const;
    [[nodiscard]] bool gathering(const QVector<replay::RankView>& stops);
    [[nodiscard]] std::optional<RankId> chooseLead(const QVector<replay::RankView>& stops);
    void sendStops(const QVector<replay::RankView>& stops, std::optional<RankId> lead, bool allAtRest);
    [[nodiscard]] QJsonObject stopEvent(const replay::RankView& view) const;
    [[nodiscard]] int relevance(const replay::RankView& view) const;
    [[nodiscard]] const replay::Finding* deadlockOf(const replay::RankView& view) const;
    Task<> threads(Context& c, Request& request);
    Task<> exceptionInfo(Context& c, Request& request);

    Adapter& m_adapter;
    replay::UsesAll m_session;
    QTimer m_due;
    QTimer m_names;
    /// The reported stop of each thread that the client knows. It is empty while the thread runs.
    std::map<RankId, QString> m_reported;
    QJsonArray m_listed;        ///< The last answer to `threads`.
    std::set<RankId> m_awaited; ///< The ranks that were set in motion since the last report.
    std::optional<QDeadlineTimer> m_gatherUntil;
    std::optional<RankId> m_requested; ///< The rank that the last resuming request has named.
    int m_leadRelevance = 0; ///< The relevance of the stop that the editor shows. It is 0 after a command.
    bool m_held = true;
    bool m_travelled = false; ///< It is true if an operation has finished since the last report.
    bool m_reveal = false;
};

} // namespace stopline::app::dap
