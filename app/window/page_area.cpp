#include "app/window/page_area.h"

#include "app/widgets/panel_group.h"

#include <QDockWidget>
#include <QTabWidget>

#include <algorithm>
#include <utility>

namespace stopline::app {

namespace {

void undoCollapse(QSplitter& splitter, int index) {
    if (const QList<int> sizes = splitter.sizes(); sizes.value(index) == 0) {
        const int half = std::max(1, (sizes.value(0) + sizes.value(1)) / 2);
        splitter.setSizes({half, half});
    }
}

} // namespace

PageArea::PageArea(QWidget* diagram, QSplitter* splitter)
    : QSplitter(Qt::Horizontal, splitter), m_diagram(diagram), m_splitter(splitter), m_pages(new QTabWidget) {
    m_pages->setObjectName(QStringLiteral("pages"));
    m_pages->setDocumentMode(true);
    m_pages->setTabsClosable(true);
    m_pages->setSizePolicy(QSizePolicy::Ignored,
                           QSizePolicy::Ignored); // no page may take room from other areas
    connect(m_pages, &QTabWidget::tabCloseRequested, this, &PageArea::closePage);
    addWidget(diagram);
    addWidget(m_pages);
    splitter->addWidget(this);
    updateVisibility();
}

void PageArea::setHasDiagram(bool has) {
    m_hasDiagram = has;
    updateVisibility();
}

void PageArea::updateVisibility() {
    m_diagram->setVisible(m_hasDiagram);
    m_pages->setVisible(m_pages->count() > 0);
    setVisible(m_hasDiagram || m_pages->count() > 0);
}

void PageArea::revealDiagram() {
    undoCollapse(*m_splitter, 1);
    undoCollapse(*this, 0);
}

void PageArea::revealUpperPart() {
    undoCollapse(*m_splitter, 0);
}

void PageArea::addPage(QDockWidget* page) {
    page->setParent(m_pages);
    page->setFeatures(QDockWidget::NoDockWidgetFeatures);
    setTitleBarHidden(page, true);
    page->hide();
}

void PageArea::showPage(QDockWidget* page) {
    constexpr int kEnoughLines = 28;
    constexpr int kMostPercent = 56;
    constexpr int kPagePercent = 46; // on a laptop, the rest is enough for the diagram's buttons
    const bool isFirst = m_pages->count() == 0;
    if (m_pages->indexOf(page) < 0) {
        m_pages->addTab(page, page->windowTitle());
    }
    m_pages->setCurrentWidget(page);
    updateVisibility();
    if (isFirst || sizes().value(1) == 0) {
        const int wide = width() * kPagePercent / 100;
        setSizes({width() - wide, wide});
    }
    const QList<int> heights = m_splitter->sizes();
    const int total = heights.value(0) + heights.value(1);
    const int wanted = std::min(kEnoughLines * fontMetrics().height(), total * kMostPercent / 100);
    if (heights.value(1) < wanted && (m_sizesBefore.isEmpty() || heights.value(1) == 0)) {
        m_sizesBefore = heights;
        m_splitter->setSizes({total - wanted, wanted});
    }
}

void PageArea::closePage(int index) {
    m_pages->removeTab(index);
    if (m_pages->count() == 0 && !m_sizesBefore.isEmpty()) {
        m_splitter->setSizes(std::exchange(m_sizesBefore, {}));
    }
    updateVisibility();
}

void PageArea::closePages() {
    while (m_pages->count() > 0) {
        closePage(0);
    }
}

} // namespace stopline::app
