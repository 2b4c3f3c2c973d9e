#include "app/analysis/range_dock.h"

#include <QBoxLayout>

namespace stopline::app {

using namespace replay;

namespace {

constexpr int kGatherGrowthMs = 300;

} // namespace

RangeDock::RangeDock(const QString& title, const QString& name, Access session, Look* look,
                     viewer::DiagramWidget* diagram, QWidget* parent)
    : QDockWidget(title, parent), m_session(session), m_look(look), m_diagram(diagram),
      m_caption(new QLabel(this)), m_cancel(new QToolButton(this)),
      m_task([this](Deadline deadline) { return work(deadline); }) {
    setObjectName(name);
    m_caption->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    m_cancel->setText(tr("Cancel"));
    m_cancel->hide();
    connect(m_cancel, &QToolButton::clicked, this, [this] {
        m_task.cancel();
        m_cancel->hide();
        clear();
        showCaption(tr("Cancelled."));
    });
    connect(this, &QDockWidget::visibilityChanged, this, [this](bool visible) {
        m_onScreen = visible;
        visible ? resume(0) : m_task.cancel();
    });
    connect(diagram, &viewer::DiagramWidget::rangeChanged, this, &RangeDock::recompute);
    connect(diagram, &viewer::DiagramWidget::filterChanged, this, &RangeDock::recompute);
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, [this] {
        clear();
        recompute();
    });
    connect(m_session.events(), &SessionEvents::timelineChanged, this, [this] {
        m_outdated = true;
        resume(kGatherGrowthMs);
    });
}

void RangeDock::setContent(QWidget* control, QWidget* content) {
    auto* body = new QWidget(this);
    auto* row = new QHBoxLayout;
    row->setContentsMargins(4, 2, 4, 2);
    row->addWidget(m_caption, 1);
    row->addWidget(m_cancel);
    if (control != nullptr) {
        row->addWidget(control);
    }
    auto* column = new QVBoxLayout(body);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    column->addLayout(row);
    column->addWidget(content, 1);
    setWidget(body);
    setFocusProxy(content);
}

void RangeDock::recompute() {
    m_outdated = true;
    m_begun = false;
    m_task.cancel();
    resume(0);
}

void RangeDock::resume(int delayMs) {
    if (m_onScreen && (m_outdated || m_begun) && !m_task.running()) {
        m_task.start(delayMs);
    }
}

bool RangeDock::work(Deadline deadline) {
    if (!std::exchange(m_begun, true)) {
        m_outdated = false;
        begin();
    }
    const std::optional<double> progress = advance(deadline);
    m_cancel->setVisible(progress.has_value());
    showCaption(progress ? tr("Reading: %1%").arg(int(100 * *progress)) : QString());
    if (!progress) {
        m_begun = false;
        resume(kGatherGrowthMs);
    }
    return !progress;
}

void RangeDock::showCaption(const QString& state) {
    const QString range = m_diagram->rangeText();
    const QString hint = range.isEmpty() ? tr("Drag to select a range.") : QString();
    const bool isPartial = m_diagram->timeline() != nullptr && m_diagram->timeline()->isPartial();
    const QString all = isPartial ? tr("Loaded events") : tr("Whole run");
    m_caption->setText(tr("%1%2. %3")
                           .arg(range.isEmpty() ? all : range,
                                m_diagram->filter().active() ? tr(", filtered") : QString(),
                                state.isEmpty() ? hint : state));
    m_caption->setToolTip(m_caption->text());
}

} // namespace stopline::app
