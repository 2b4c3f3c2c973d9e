// What the user looks at: the shown rank's stack, the selected frame, the selected call. Docks share one of
// these.
#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QHash>
#include <QObject>
#include <QSet>
#include <QTimer>
#include <QVector>

#include <optional>

namespace stopline::app {

class FrontEndState;

/// Loads the stack of the shown rank whenever that rank stands somewhere new, and tells the docks. Answers
/// that come after the user has moved on are dropped.
class Look : public QObject {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::InspectorApi, replay::RecordingApi>;

    /// Does not own the session, which must outlive it.
    explicit Look(Access session, QObject* parent = nullptr);

    /// The panels share it with the dispatchers of the window.
    [[nodiscard]] const std::shared_ptr<FrontEndState>& frontEnd() const { return m_frontEnd; }
    [[nodiscard]] RankId rank() const { return m_session.ranks().shownRank(); }
    /// Innermost first; of the last stop while the rank runs (then stale() is true).
    [[nodiscard]] const QVector<mi::Frame>& frames() const { return m_frames; }
    /// A worker's frames are followed by those of the main thread, which runs the time loop.
    [[nodiscard]] QVector<mi::Frame> framesWithMainThread() const { return m_frames + m_mainFrames; }
    [[nodiscard]] bool stale() const { return m_stale; }
    [[nodiscard]] QString problem() const {
        return m_problem;
    } ///< why there is no stack; empty: none is expected
    /// The shown rank stands, and its stack has been asked for and has not come yet.
    [[nodiscard]] bool reading() const { return m_reading; }
    /// For a request whose answer must be handled even if the widget that has asked is gone.
    [[nodiscard]] TaskGroup& lastingRequests() { return m_lasting; }
    /// Level of the selected frame, or -1.
    [[nodiscard]] int frame() const { return m_frame; }
    void selectFrame(int level);
    /// Waits for a stack that is being read.
    void selectId(replay::FrameId frame);
    [[nodiscard]] std::optional<replay::CallRef> call() const { return m_call; }
    /// `showSource`: also bring its line into view.
    void selectCall(std::optional<replay::CallRef> call, bool showSource = false);
    /// The same for a call that the user has not chosen. The stopline stays where it is.
    void showCall(std::optional<replay::CallRef> call, bool showSource);
    /// Rank becomes the shown one; the focus follows only when it is on one rank already.
    void showRank(RankId rank);

  signals:
    void stackChanged();
    void mainThreadChanged();
    void readingStarted(); ///< reading() from now on, until the next frameChanged()
    void frameChanged();
    void callChanged();
    void watchWanted(const QString& expression);
    void callSelected(); ///< by selectCall()
    void valueEdited(); ///< the user has assigned to a variable
    void viewWanted(const QString& panel, const QString& expression);
    /// The origin of an array's element, which the user knows by `name`.
    void elementOriginWanted(const QString& memory, const QString& name);
    /// A panel asks the window to start a command of the registry.
    void commandWanted(const QString& verb, const QStringList& words = {});
    /// A panel asks for the job to be taken to just before the call.
    void visitWanted(const stopline::replay::CallRef& call);
    /// Execution stands here (`frame` 0 of the user's frames: innermost).
    void executionAt(const stopline::replay::SourceLocation& location, bool innermost);
    void executionGone(); ///< the shown rank runs or has ended
    void callSourceWanted(const stopline::replay::SourceLocation& location);
    /// A rank that is not shown has stopped for a reason of its own and the focus forbids switching to it.
    void otherRankStopped(stopline::RankId rank);

  private:
    void refresh();
    void loadStack();
    void noteStop(RankId rank);
    void follow();
    void announceFrame();
    [[nodiscard]] int indexOf(replay::FrameId frame) const; ///< the size of the stack if it is not there

    Access m_session;
    std::shared_ptr<FrontEndState> m_frontEnd;
    QVector<mi::Frame> m_frames;
    QVector<mi::Frame> m_mainFrames;
    QString m_problem;
    int m_frame = -1;
    replay::FrameId m_wanted;
    bool m_stale = false;
    bool m_reading = false;
    std::optional<replay::CallRef> m_call;
    /// Identifies a standing: a new stack is loaded when it differs.
    struct Standing {
        RankId rank{-1};
        bool stopped = false;
        qint64 pid = 0;
        replay::Place place;
        replay::StopWhy why = replay::StopWhy::None;
        QString file;
        int line = 0;
        int stop = 0;
        int thread = 0;
        bool resumes = false;
        friend bool operator==(const Standing&, const Standing&) = default;
    };
    Standing m_standing;
    QHash<int, replay::StopWhy> m_stopped; ///< ranks seen stopped, and why
    QSet<int> m_candidates;                ///< stopped anew for a reason of their own, not yet decided upon
    QTimer m_decision;
    bool m_travels = false; ///< going somewhere: stops on arrival are no news
    bool m_asked = false;   ///< the user has chosen a rank to look at since then
    int m_stop = 0;         ///< counts stops, so that two stops on one line are two standings
    TaskGroup m_reads; ///< of the stack asked for last
    TaskGroup m_lasting;
};

/// True when this stop is the rank's own (breakpoint, step, signal, …) and not a mere consequence of
/// another's.
[[nodiscard]] bool isOwnStop(replay::StopWhy why);
/// True for stops that mean something went wrong.
[[nodiscard]] bool isErrorStop(replay::StopWhy why);

} // namespace stopline::app
