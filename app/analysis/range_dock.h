#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"
#include "viewer/widget/diagram_widget.h"
#include "viewer/widget/idle_task.h"

#include <QDockWidget>
#include <QLabel>
#include <QToolButton>

namespace stopline::app {

/// A panel about the diagram's selected range and filter. It computes in slices, and only while on screen.
/// The look and the diagram are borrowed.
class RangeDock : public QDockWidget {
  public:
    using Access = replay::Uses<>;

    RangeDock(const QString& title, const QString& name, Access session, Look* look,
              viewer::DiagramWidget* diagram, QWidget* parent);
    [[nodiscard]] bool busy() const { return m_task.running(); }

  protected:
    /// Starts a computation, which advance() continues.
    virtual void begin() = 0;
    /// Returns the progress from 0 to 1, or nothing once the result is on display.
    virtual std::optional<double> advance(replay::Deadline deadline) = 0;
    /// Drops the result, whose calls no longer exist.
    virtual void clear() = 0;

    void recompute();
    /// `control` stands beside the caption, and may be null.
    void setContent(QWidget* control, QWidget* content);
    [[nodiscard]] Look& look() const { return *m_look; }
    [[nodiscard]] viewer::DiagramWidget& diagram() const { return *m_diagram; }

  private:
    bool work(replay::Deadline deadline);
    void resume(int delayMs);
    void showCaption(const QString& state);

    Access m_session;
    Look* m_look;
    viewer::DiagramWidget* m_diagram;
    QLabel* m_caption;
    QToolButton* m_cancel;
    viewer::IdleTask m_task;
    bool m_onScreen = false;
    bool m_outdated = true; ///< It is true if the result has become out of date since the last begin().
    bool m_begun = false;
};

} // namespace stopline::app
