#pragma once

#include <QDockWidget>
#include <QMainWindow>
#include <QSet>
#include <QTimer>

class QSettings;

namespace stopline::app {

/// Places the panels in one column beside the source and the diagram: Variables and Stack, with Call to their
/// right, and below them all other panels as tabs. Opening a panel therefore takes no room from the diagram.
class PanelLayout : public QObject {
  public:
    struct Column {
        QDockWidget* variables;
        QDockWidget* call;
        QDockWidget* stack;
        QDockWidget* firstTab;
    };
    enum class Tab {
        Shown,
        Hidden,
        WhenCounted, ///< appears once its title has a count, as in "Races (2)"
    };

    PanelLayout(QMainWindow* window, const Column& column);

    void addTab(QDockWidget* dock, Tab tab);
    /// The one hidden tab beside Variables, for a panel that is read together with one of the others.
    void setUpperTab(QDockWidget* dock);
    /// Call it once, when the window has all its panels and tool bars.
    void markDefault();
    /// An empty panel is hidden, and returns with its contents unless the user had closed it.
    void setEmpty(QDockWidget* dock, bool empty);
    /// Gives the Stack panel this height, as far as the others can spare it. It shrinks only after it was
    /// empty, so that stepping does not move the panels.
    void growStack(int height);

    enum class Saved { Never, ByEarlierVersion, ByThisVersion };
    /// A layout of an earlier version is left as it is: no panel is resized, or hidden for being empty.
    Saved restore(const QSettings& settings);
    void save(QSettings& settings);
    void reset();

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    /// The values are stored in the settings.
    enum class Mode {
        Inherited = 0,
        Arranged = 1, ///< the user has moved or resized a panel, so the sizes stay
        Automatic = 2,
    };

    void hideEmpty();
    void noteArranged();
    void fit();

    QMainWindow* m_window;
    Column m_column;
    QList<std::pair<QDockWidget*, Tab>> m_tabs;
    QDockWidget* m_upperTab = nullptr;
    QSet<QDockWidget*> m_empty;
    QSet<QDockWidget*> m_withheld; ///< hidden only because they are empty
    QByteArray m_defaultState;
    QTimer m_fitDue;
    Mode m_mode = Mode::Automatic;
    int m_stackHeight = 0;
};

} // namespace stopline::app
