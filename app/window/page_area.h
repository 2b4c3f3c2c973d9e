#pragma once

#include <QSplitter>

class QDockWidget;
class QTabWidget;

namespace stopline::app {

/// The lower part of the window. The diagram has its full width, until an array or a plot opens beside it.
/// MainWindow creates it, and its Qt parent owns it.
class PageArea : public QSplitter {
  public:
    /// It becomes the second widget of `splitter`, which divides the window's height.
    PageArea(QWidget* diagram, QSplitter* splitter);

    void addPage(QDockWidget* page);
    /// A picture needs more height than the diagram, so the source gives some up until all pages are closed.
    void showPage(QDockWidget* page);
    void closePages();
    [[nodiscard]] const QTabWidget* pages() const { return m_pages; }
    /// Ranks without a history have no diagram.
    void setHasDiagram(bool has);
    [[nodiscard]] bool hasDiagram() const { return m_hasDiagram; }
    /// Undoes a collapse of the diagram, or of the source and the panels.
    void revealDiagram();
    void revealUpperPart();

  private:
    void closePage(int index);
    void updateVisibility();

    QWidget* m_diagram;
    QSplitter* m_splitter;
    QTabWidget* m_pages;
    bool m_hasDiagram = true;
    /// The splitter's earlier sizes. The list is empty unless a page has changed them.
    QList<int> m_sizesBefore;
};

} // namespace stopline::app
