#include "app/widgets/panel_group.h"

#include "app/widgets/theme.h"

#include <QSizePolicy>
#include <QTabBar>
#include <QVBoxLayout>

namespace stopline::app {

PanelGroup::PanelGroup(const QString& title, const QString& name, const QList<QDockWidget*>& pages,
                       QWidget* parent)
    : QDockWidget(title, parent) {
    setObjectName(name);
    setWidget(new QWidget(this));
    auto* layout = new QVBoxLayout(widget());
    layout->setContentsMargins({});
    layout->addWidget(m_pages);
    m_pages->setDocumentMode(true);
    m_pages->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Ignored); // no page may widen the column
    m_pages->tabBar()->setDrawBase(false);
    m_pages->tabBar()->setProperty(kMinorTabs, true);
    m_pages->hide();
    for (QDockWidget* page : pages) {
        page->setFeatures(NoDockWidgetFeatures);
        setTitleBarHidden(page, true);
        const int index = m_pages->addTab(page, page->windowTitle());
        connect(page, &QWidget::windowTitleChanged, m_pages,
                [this, index](const QString& text) { m_pages->setTabText(index, text); });
    }
    connect(this, &QDockWidget::visibilityChanged, m_pages, &QWidget::setVisible);
}

PanelGroup* PanelGroup::of(const QDockWidget* page) {
    for (QWidget* above = page->parentWidget(); above != nullptr; above = above->parentWidget()) {
        if (auto* group = dynamic_cast<PanelGroup*>(above)) {
            return group;
        }
    }
    return nullptr;
}

void setTitleBarHidden(QDockWidget* panel, bool hidden) {
    const QWidget* before = panel->titleBarWidget();
    if (hidden != (before != nullptr)) {
        auto* none = hidden ? new QWidget(panel) : nullptr;
        if (hidden) {
            (new QVBoxLayout(none))->setContentsMargins({});
        }
        panel->setTitleBarWidget(none);
        delete before;
    }
}

} // namespace stopline::app
