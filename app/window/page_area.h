#pragma once

#include <QTabWidget>

class QDockWidget;
class QSplitter;

namespace stopline::app {

/// The lower part of the window's centre. Arrays and prints open here as tabs beside the diagram, so that the
/// source stays in sight. MainWindow creates it, and its Qt parent owns it.
class PageArea : public QTabWidget {
  public:
    /// It becomes the splitter's second widget.
    PageArea(QWidget* diagram, QSplitter* splitter);

    void addPage(QDockWidget* page);
    /// A picture needs more height than the diagram, so the source gives some up until all pages are closed.
    void showPage(QDockWidget* page);
    void closePages();
    /// Ranks without a history have no diagram.
    void setHasDiagram(bool has);
    [[nodiscard]] bool hasDiagram() const { return indexOf(m_diagram) >= 0; }

    /// No page may take room from other areas.
    [[nodiscard]] QSize sizeHint() const override { return m_diagram->sizeHint(); }
    [[nodiscard]] QSize minimumSizeHint() const override { return m_diagram->minimumSizeHint(); }

  private:
    void closePage(int index);

    QWidget* m_diagram;
    QSplitter* m_splitter;
    /// The splitter's earlier sizes. The list is empty unless a page has changed them.
    QList<int> m_sizesBefore;
};

} // namespace stopline::app
