#pragma once

#include "app/dispatch/window_link.h"

#include <QObject>

class QToolBar;

namespace stopline::viewer {
class DiagramWidget;
}

namespace stopline::app {

class IterationBar;
class MainWindow;
class PanelLayout;
class RangeDock;

/// Adds the analysis bar and the panels about a range to the window, and lets scripts use them. MainWindow
/// creates it, and its Qt parent owns it.
class DiagramTools : public QObject, public ScriptedDiagram {
  public:
    DiagramTools(MainWindow* window, PanelLayout* layout);

    void setFilter(const replay::CallFilter& filter) override;
    void clearRange() override;
    void selectTimes(TimeNs from, TimeNs to) override;
    void selectEvents(replay::RunRange::Events events) override;
    void showIteration(RankId rank, std::size_t loop, std::uint32_t number) override;
    void showPanel(const QString& name) override;
    [[nodiscard]] replay::RunRange range() const override;
    [[nodiscard]] bool busy() const override;
    QString zoom(const QString& how) override;
    QString savePicture(const QString& path) override;

  private:
    void buildBar();
    void showBar();
    void choosePictureFile();

    MainWindow* m_window;
    viewer::DiagramWidget* m_diagram;
    QToolBar* m_bar;
    IterationBar* m_iterations;
    std::vector<RangeDock*> m_docks;
};

} // namespace stopline::app
