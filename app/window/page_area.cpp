#include "app/window/page_area.h"

#include "app/widgets/panel_group.h"

#include <QDockWidget>
#include <QSplitter>
#include <QTabBar>

#include <algorithm>
#include <utility>

namespace stopline::app {

PageArea::PageArea(QWidget* diagram, QSplitter* splitter)
    : QTabWidget(splitter), m_diagram(diagram), m_splitter(splitter) {
    setDocumentMode(true);
    setTabsClosable(true);
    connect(this, &QTabWidget::tabCloseRequested, this, &PageArea::closePage);
    splitter->addWidget(this);
    setHasDiagram(true);
}

void PageArea::setHasDiagram(bool has) {
    if (has == hasDiagram()) {
        return;
    }
    if (has) {
        insertTab(0, m_diagram, tr("Diagram"));
        for (const auto side : {QTabBar::LeftSide, QTabBar::RightSide}) {
            tabBar()->setTabButton(0, side, nullptr);
        }
    } else {
        removeTab(indexOf(m_diagram));
    }
    setTabBarAutoHide(has);
    setHidden(count() == 0);
}

void PageArea::addPage(QDockWidget* page) {
    page->setParent(this);
    page->setFeatures(QDockWidget::NoDockWidgetFeatures);
    setTitleBarHidden(page, true);
    page->hide();
}

void PageArea::showPage(QDockWidget* page) {
    constexpr int kEnoughLines = 28;
    constexpr int kMostPercent = 66;
    if (indexOf(page) < 0) {
        addTab(page, page->windowTitle());
    }
    setCurrentWidget(page);
    show();
    const QList<int> sizes = m_splitter->sizes();
    const int total = sizes.value(0) + sizes.value(1);
    const int wanted = std::min(kEnoughLines * fontMetrics().height(), total * kMostPercent / 100);
    if (sizes.value(1) < wanted && (m_sizesBefore.isEmpty() || sizes.value(1) == 0)) {
        m_sizesBefore = sizes;
        m_splitter->setSizes({total - wanted, wanted});
    }
}

void PageArea::closePage(int index) {
    if (widget(index) != m_diagram) {
        removeTab(index);
    }
    if (count() == int(hasDiagram()) && !m_sizesBefore.isEmpty()) {
        m_splitter->setSizes(std::exchange(m_sizesBefore, {}));
    }
    setHidden(count() == 0);
}

void PageArea::closePages() {
    for (int index = count() - 1; index >= int(hasDiagram()); --index) {
        closePage(index);
    }
}

} // namespace stopline::app
