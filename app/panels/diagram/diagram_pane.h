// The diagram with its own tool bar, fed from the session.
#pragma once

#include "app/dispatch/stopline_choice.h"
#include "app/widgets/paced_update.h"
#include "replay/debugger/session/api/uses.h"

#include <QWidget>

class QToolBar;
class QToolButton;

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

class Actions;
class Look;

class DiagramPane : public QWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::NoticeApi, replay::RankApi, replay::ControlApi, replay::TravelApi,
                                replay::UndoApi, replay::RecordingApi, replay::StoplineApi,
                                replay::CheckpointApi, replay::OriginApi, replay::ComparisonApi,
                                replay::RaceApi, replay::FindingApi, replay::SavingApi>;

    DiagramPane(Access session, Look* look, Actions* actions, QWidget* parent = nullptr);

    [[nodiscard]] viewer::DiagramWidget* diagram() const { return m_diagram; }
    /// Puts a second tool bar above the diagram.
    void addBar(QWidget* bar);
    /// Places drawn as a ghost until the next call.
    void preview(const std::optional<replay::Cut>& places);
    /// The target of an Undo or Roll back button is previewed while the mouse is over it.
    void previewOnHover(QToolButton* button);

  signals:
    void hovered(const QString& text);
    void callPicked(); ///< in the diagram itself

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void buildToolBar();
    void followTimeline();
    /// Takes the job to the chosen stopline before the call, and shows its rank.
    void visit(const replay::CallRef& call);
    void setPoint(bool after);
    /// The stopline goes through the selected call, or else through the point.
    void setStopline(StoplineKind kind);
    void setStoplineAt(const replay::Point& point, StoplineKind kind);
    void setStoplineAtPoint(StoplineKind kind);
    void goToStopline();
    void updateLines();
    void updateRaces();
    void scheduleRows();
    void updateRows();
    void updateStops();
    void perform(replay::Verb verb, const QString& command);
    void trigger(QAction* action);
    void pickPoint(const replay::Point& point);
    [[nodiscard]] QAction* actionOf(StoplineKind kind) const;

    Look* m_look;
    Access m_session;
    Actions* m_actions;
    viewer::DiagramWidget* m_diagram;
    QToolBar* m_bar;
    PacedUpdate m_rowUpdate{[this] { updateRows(); }};
    StoplineKind m_chosen = StoplineKind::Nearest; ///< The next click sets a stopline of this kind.
};

} // namespace stopline::app
