#include "app/views/iteration_slider.h"

#include "app/script/analysis_text.h"
#include "app/widgets/look.h"

#include <QBoxLayout>
#include <QLabel>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

IterationSlider::IterationSlider(Access session, Look* look, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look) {
    m_slider->setObjectName(u"arrayIteration"_s);
    m_slider->setAccessibleName(tr("Iteration"));
    m_slider->setToolTip(tr("Take all ranks to the start of an iteration"));
    m_slider->setTracking(false);
    m_number->setKeyboardTracking(false);
    m_number->setSpecialValueText(u"–"_s);
    m_loops->setAccessibleName(tr("Loop"));
    m_loops->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(4, 0, 4, 0);
    row->addWidget(new QLabel(tr("Iteration"), this));
    row->addWidget(m_slider, 1);
    row->addWidget(m_number);
    row->addWidget(m_loops);

    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &IterationSlider::refresh);
    connect(m_slider, &QSlider::valueChanged, this, &IterationSlider::moveTo);
    connect(m_number, &QSpinBox::valueChanged, this, &IterationSlider::moveTo);
    connect(m_slider, &QSlider::sliderMoved, this, [this](int number) {
        const QSignalBlocker quiet(m_number);
        m_number->setValue(number);
    });
    connect(m_loops, &QComboBox::activated, this, [this](int loop) {
        m_loop = loop;
        m_due.start();
    });
    for (const auto signal :
         {&SessionEvents::stopped, &SessionEvents::focusChanged, &SessionEvents::operationChanged}) {
        connect(session.events(), signal, &m_due, qOverload<>(&QTimer::start));
    }
    connect(session.events(), &SessionEvents::timelineReplaced, this, [this] {
        m_search.reset();
        m_wanted = 0;
        m_due.start();
    });
}

void IterationSlider::showEvent(QShowEvent* /*event*/) {
    m_due.start();
}

void IterationSlider::moveTo(int number) {
    m_wanted = number;
    m_due.start();
}

void IterationSlider::refresh() {
    if (!isVisible() || !m_session.control().operation().isEmpty()) {
        return;
    }
    if (const int number = std::exchange(m_wanted, 0); number > 0) {
        emit m_look->commandWanted(u"goto-iteration"_s,
                                   {QString::number(number), u"loop"_s, QString::number(m_loop + 1)});
        return;
    }
    const Timeline& timeline = m_session.recording().timeline();
    const std::tuple subject(m_look->rank(), timeline.callCount(m_look->rank()), m_loop);
    if (std::exchange(m_subject, subject) != subject || !m_search) {
        m_search.emplace(timeline, m_look->rank(), std::size_t(m_loop));
    }
    if (!m_search->advance(Deadline::slice()) || (!m_search->iterations() && std::exchange(m_loop, 0) != 0)) {
        m_due.start();
    } else if (!m_slider->isSliderDown()) {
        present();
    }
}

void IterationSlider::present() {
    const RankId rank = m_look->rank();
    const auto iterations = m_search ? m_search->iterations() : nullptr;
    const QSignalBlocker quietSlider(m_slider);
    const QSignalBlocker quietNumber(m_number);
    m_loops->clear();
    setEnabled(iterations != nullptr);
    m_number->setMaximum(iterations ? int(iterations->count()) : 0);
    if (!iterations) {
        m_loops->addItem(tr("no loop"));
        return;
    }
    for (const Loop& loop : m_search->loops()) {
        m_loops->addItem(tr("of %L1").arg(loop.iterations));
        m_loops->setItemData(m_loops->count() - 1,
                             u"<p>%1</p>"_s.arg(loopText(m_session, rank, loop).toHtmlEscaped()),
                             Qt::ToolTipRole);
    }
    m_loops->setCurrentIndex(m_loop);
    m_loops->setToolTip(m_loops->currentData(Qt::ToolTipRole).toString());
    const auto call = m_session.recording().timeline().callAt(rank, m_session.ranks().rank(rank).place.event);
    m_number->setValue(call ? int(iterations->numberAt(call->call.value())) : 0);
    m_slider->setRange(1, m_number->maximum());
    m_slider->setPageStep(std::max(1, m_number->maximum() / 10));
    m_slider->setValue(m_number->value());
}

} // namespace stopline::app
