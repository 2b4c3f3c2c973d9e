#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "app/source/run_overlay.h"
#include "app/source/source_view.h"
#include "gdbmi/base/tasks/task_group.h"
#endif

#include <QTimer>
#include <set>

namespace stopline::app {

class CommandLauncher;

/// Fills the RunOverlay of the file in front, while the session has nothing else to do. MainWindow creates
/// it, and its Qt parent owns it.
class RunAnnotator : public QObject {
    Q_OBJECT
  public:
    using Access =
        replay::Uses<replay::RankApi, replay::ControlApi, replay::SearchApi, replay::PastValuesApi,
                     replay::InspectorApi, replay::NoticeApi, replay::RecordingApi, replay::CheckpointApi>;

    RunAnnotator(Access session, Look* look, CommandLauncher* commands, SourceView* view);
    /// Returns the switch for all of it, and that of the counts.
    [[nodiscard]] QList<QAction*> actions() const { return {m_enabled, m_counts}; }
    /// Restores the switches, and saves their changes.
    void keepSettings();
    [[nodiscard]] bool busy() const { return m_due.isActive() || m_tasks.active() || m_search.active(); }

  private:
    /// The parts are listed in the order of the work.
    enum class Part : std::uint8_t { Recent, Call, Counts, GoodRun };
    struct Remark {
        QString headline;
        QStringList details;
    };

    void buildCorner();
    void connectSession();
    /// Drops all that is shown.
    void restart();
    void interrupt();
    void advance();
    [[nodiscard]] bool canRead() const;
    [[nodiscard]] bool showsFrame() const;
    Task<> read(Part part);
    [[nodiscard]] replay::CallQuestion callQuestion(bool onlyRecent) const;
    Task<> readCall(bool onlyRecent);
    Task<> readCounts();
    void finish(Part part, const Status& status);
    void showRemarks();
    void chooseIteration(int line, quint64 iteration);
    void openCount(int line, bool hasRun);
    void goToPlace(const seek::WantedPlace& place, const QString& followed);

    Access m_session;
    Look* m_look;
    CommandLauncher* m_commands;
    SourceView* m_view;
    QAction* m_enabled;
    QAction* m_counts;
    QLabel* m_status = nullptr;
    QPointer<SourceEditor> m_editor;
    std::map<int, quint64> m_iterations;
    std::set<Part> m_missing;
    std::map<Part, Remark> m_remarks;
    bool m_hasCall = false; ///< It is true if the call is known from its start.
    int m_whyLine = 0;      ///< The line whose reasons are shown or awaited.
    QString m_followed;     ///< The expression whose origin is wanted after the move under way.
    /// The functions for which even the latest values have taken too long.
    std::set<QString> m_slowFunctions;
    QTimer m_due;
    QTimer m_budget;
    std::shared_ptr<replay::RunReader> m_reader;
    TaskGroup m_tasks;
    TaskGroup m_search; ///< This group searches for the place of a value.
};

} // namespace stopline::app
