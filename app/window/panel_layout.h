#pragma once

#include <QAction>
#include <QDockWidget>
#include <QEvent>
#include <QMainWindow>
#include <QObject>
#include <QSettings>
#include <QTimer>

namespace stopline::app {

/// Places the panels beside the source, in the part of the window above the diagram:
///
///     source | Variables | all other panels,
///            | Stack     | as tabs
///     -------+-----------+------------------
///     diagram
///
/// That part is a QMainWindow of its own, so that no panel stands beside the diagram. No area changes its
/// size when a panel opens.
class PanelLayout : public QObject {
  public:
    struct Column {
        QDockWidget* variables;
        QDockWidget* stack;
        QDockWidget* firstTab;
    };
    enum class Tab { Shown, Hidden };

    PanelLayout(QMainWindow* window, const Column& column);

    void addTab(QDockWidget* dock, Tab tab);
    /// Call it once, when the window has all its panels.
    void markDefault();
    /// While it is checked, the panels have title bars by which they can be moved and closed.
    [[nodiscard]] QAction* arranging() const { return m_arranging; }

    enum class Saved { Never, ByEarlierVersion, ByThisVersion };
    /// A layout that the user has arranged in an earlier version is left as it is.
    Saved restore(const QSettings& settings);
    void save(QSettings& settings) const;
    void reset();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    /// The values are stored in the settings.
    enum class Mode {
        Inherited = 0,
        Arranged = 1, ///< The user has moved or resized a panel, so the sizes stay.
        Automatic = 2,
    };

    void updateTitleBars();
    void noteArranged();
    void fit();

    QMainWindow* m_window;
    Column m_column;
    QList<std::pair<QDockWidget*, Tab>> m_tabs;
    QByteArray m_defaultState;
    QTimer m_fitDue;
    QAction* m_arranging = new QAction(tr("&Arrange panels"), this);
    Mode m_mode = Mode::Automatic;
};

} // namespace stopline::app
