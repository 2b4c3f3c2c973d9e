#include "app/widgets/banner_stack.h"

#include "app/widgets/banner.h"

#include <QBoxLayout>
#include <QEvent>
#include <QPalette>
#include <QSizePolicy>
#include <QToolButton>

namespace stopline::app {

BannerStack::BannerStack(QWidget* messages, QWidget* parent)
    : QWidget(parent), m_messages(messages), m_more(new QToolButton(this)) {
    m_more->setObjectName(QStringLiteral("moreBanners"));
    m_more->setToolTip(tr("Show the next notice"));
    m_more->setAutoRaise(true);
    auto* column = new QVBoxLayout;
    column->setSpacing(0);
    column->addWidget(m_strip);
    column->addWidget(messages);
    auto* whole = new QHBoxLayout(this);
    whole->setContentsMargins({});
    whole->setSpacing(0);
    whole->addLayout(column);
    whole->addStrut(2 * fontMetrics().height() + 6);
    messages->hide();
    messages->installEventFilter(this);
    auto* row = new QHBoxLayout(m_strip);
    row->setContentsMargins({});
    row->setSpacing(0);
    row->addWidget(m_hint, 1);
    row->addWidget(m_more);
    m_hint->setIndent(12);
    m_hint->setForegroundRole(QPalette::PlaceholderText);
    m_hint->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Preferred);
    connect(m_more, &QToolButton::clicked, this, [this] {
        m_wanted << m_wanted.takeFirst();
        present();
    });
    present();
}

void BannerStack::add(QWidget* banner) {
    // The stack hides this frame, so that the banner's own visibility keeps its meaning.
    auto* frame = new QWidget(this);
    auto* inside = new QHBoxLayout(frame);
    inside->setContentsMargins({});
    inside->addWidget(banner);
    banner->hide();
    banner->installEventFilter(this);
    qobject_cast<QBoxLayout*>(m_strip->layout())->insertWidget(0, frame, 1);
    m_all << banner;
    present();
}

bool BannerStack::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::ShowToParent || event->type() == QEvent::HideToParent) {
        auto* widget = qobject_cast<QWidget*>(watched);
        m_wanted.removeOne(widget);
        if (event->type() == QEvent::ShowToParent && widget != m_messages) {
            const auto* banner = dynamic_cast<const Banner*>(widget);
            m_wanted.insert(banner != nullptr && banner->isMinor() ? m_wanted.size() : 0, widget);
        }
        present();
    }
    return QWidget::eventFilter(watched, event);
}

void BannerStack::present() {
    for (const QWidget* banner : std::as_const(m_all)) {
        banner->parentWidget()->setVisible(banner == m_wanted.value(0));
    }
    m_more->setText(tr("%1 more").arg(m_wanted.size() - 1));
    m_more->setVisible(m_wanted.size() > 1);
    m_hint->setVisible(m_wanted.isEmpty());
    m_strip->setVisible(!m_wanted.isEmpty() || m_messages->isHidden());
}

} // namespace stopline::app
