#pragma once

#include <QDockWidget>
#include <QTabWidget>

namespace stopline::app {

/// One panel whose pages are panels about the same subject. A page counts as visible only while it is in
/// front.
class PanelGroup : public QDockWidget {
  public:
    /// Takes ownership of the pages.
    PanelGroup(const QString& title, const QString& name, const QList<QDockWidget*>& pages, QWidget* parent);

    /// Returns null unless the panel is a page.
    [[nodiscard]] static PanelGroup* of(const QDockWidget* page);
    void turnTo(QDockWidget* page) { m_pages->setCurrentWidget(page); }

  private:
    QTabWidget* m_pages = new QTabWidget(this);
};

/// Use it for a panel whose tab already names it.
void setTitleBarHidden(QDockWidget* panel, bool hidden);

} // namespace stopline::app
