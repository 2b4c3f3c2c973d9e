#include "app/analysis/step_bar.h"

#include "app/analysis/run_slider.h"
#include "app/widgets/steady_width.h"
#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QAction>
#include <QHBoxLayout>
#include <QLabel>
#include <QMenu>
#include <QMouseEvent>
#include <QSizePolicy>
#include <QStyle>

#include <algorithm>
#include <climits>
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

int sliderValueOf(StepNumber number) {
    return int(std::clamp<StepNumber>(number, INT_MIN / 2, INT_MAX));
}

} // namespace

StepBar::StepBar(Access session, Look* look, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look), m_runSlider(new RunSlider(session, look, this)) {
    setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    m_slider->setObjectName(u"timeStep"_s);
    m_slider->setAccessibleName(tr("Time step"));
    m_slider->setToolTip(tr("Take all ranks to a time step"));
    m_slider->setTracking(false);
    m_slider->setFocusPolicy(Qt::TabFocus);
    m_slider->installEventFilter(this);
    m_number->setKeyboardTracking(false);
    m_number->setAlignment(Qt::AlignRight);
    m_number->setFocusPolicy(Qt::ClickFocus);
    m_number->setFixedWidth(fontMetrics().horizontalAdvance(u"000000000"_s));
    m_loops->setObjectName(u"timeLoop"_s);
    m_loops->setAutoRaise(true);
    m_loops->setFocusPolicy(Qt::NoFocus);
    m_loops->setMenu(new QMenu(this));
    m_loops->setPopupMode(QToolButton::InstantPopup);
    fixWidthFor(*m_loops, {tr("of 00,000,000")});
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(14, 0, 4, 0);
    row->addWidget(new QLabel(tr("Time step"), this));
    row->addWidget(m_slider, 1);
    row->addWidget(m_runSlider, 1);
    m_runSlider->hide();
    row->addWidget(m_number);
    row->addWidget(m_loops);

    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &StepBar::refresh);
    connect(m_slider, &QSlider::valueChanged, this, &StepBar::moveTo);
    connect(m_number, &QSpinBox::valueChanged, this, &StepBar::moveTo);
    connect(m_number, &QSpinBox::editingFinished, m_number, &QWidget::clearFocus);
    connect(m_slider, &QSlider::sliderMoved, this, [this](int number) {
        const QSignalBlocker quiet(m_number);
        m_number->setValue(number);
    });
    connect(m_loops->menu(), &QMenu::aboutToShow, this, &StepBar::fillMenu);
    connect(&session.timeSteps(), &TimeSteps::changed, this, &StepBar::present);
    connect(look, &Look::stackChanged, this, &StepBar::present);
    for (const auto signal :
         {&SessionEvents::stopped, &SessionEvents::focusChanged, &SessionEvents::operationChanged,
          &SessionEvents::timelineChanged, &SessionEvents::verbsChanged}) {
        connect(session.events(), signal, this, [this] {
            constexpr int kGatherMs = 100;
            if (!m_due.isActive()) {
                m_due.start(kGatherMs);
            }
        });
    }
    connect(session.events(), &SessionEvents::timelineReplaced, this, [this] {
        m_loopPlace.clear();
        m_wanted.reset();
        m_lastOfHistory.reset();
        m_due.start(0);
    });
    refresh();
}

/// The handle jumps to a press, and the slider then treats that as the start of a drag.
bool StepBar::eventFilter(QObject* /*watched*/, QEvent* event) {
    if (event->type() == QEvent::MouseButtonPress && m_slider->isEnabled()) {
        const auto* press = static_cast<QMouseEvent*>(event);
        const int handle = m_slider->style()->pixelMetric(QStyle::PM_SliderLength, nullptr, m_slider);
        if (press->button() == Qt::LeftButton) {
            m_slider->setSliderPosition(
                QStyle::sliderValueFromPosition(m_slider->minimum(), m_slider->maximum(),
                                                press->pos().x() - handle / 2, m_slider->width() - handle));
        }
    } else if (event->type() == QEvent::MouseButtonRelease && !m_slider->isSliderDown()) {
        m_slider->setValue(m_slider->sliderPosition());
    }
    return false;
}

void StepBar::warnOfUnsavedStep(const StepLoop& loop) {
    const SavedRankApi* saved = m_session.savedRanks();
    QString remedy;
    if (saved != nullptr && saved->savedEvents(loop.rank)) {
        remedy = tr("Record with a larger --last to keep more.");
    }
    const QString text = remedy.isEmpty()
                             ? tr("The history has only the time steps %1 to %2 of rank %3.")
                             : tr("The recording has saved only the time steps %1 to %2 of rank %3.");
    emit m_session.events()->message(
        Severity::Warning, text.arg(loop.firstWhole()).arg(loop.last()).arg(rankText(loop.rank)), remedy);
}

void StepBar::moveTo(int number) {
    m_wanted = number;
    m_due.start(0);
}

void StepBar::refresh() {
    if (!m_session.control().operation().isEmpty()) {
        return;
    }
    if (const std::optional<int> number = std::exchange(m_wanted, std::nullopt)) {
        const StepLoop* loop = m_session.timeSteps().chosen(m_look->rank());
        const bool usesLoop = !m_slider->isHidden(); // otherwise the history has all steps
        if (*number == m_number->minimum() || (usesLoop && loop == nullptr)) {
            present();
        } else if (usesLoop && *number < loop->firstWhole()) {
            warnOfUnsavedStep(*loop);
            present();
        } else if (usesLoop && *number == loop->last() &&
                   loop->passes.back().head.gap == m_session.recording().timeline().callCount(loop->rank)) {
            emit m_look->commandWanted(u"present"_s, {}); // the step has made no call yet
        } else {
            emit m_look->commandWanted(u"goto-time-step"_s, {QString::number(*number), u"same-line"_s});
        }
        return;
    }
    m_session.timeSteps().update(m_look->rank());
    // The banner and the chains show the steps of other ranks.
    constexpr int kMostRanks = 8;
    for (int rank = 0; m_session.ranks().rankCount() <= kMostRanks && rank < m_session.ranks().rankCount();
         ++rank) {
        if (m_session.ranks().rank(m_look->rank()).past) {
            m_session.timeSteps().update(RankId(rank));
        }
    }
    present();
}

void StepBar::announceLoop() {
    const StepLoop* loop = m_session.timeSteps().chosen(m_look->rank());
    if (loop == nullptr || !loop->place.known() ||
        m_session.ranks().rank(m_look->rank()).phase == RankPhase::Running) {
        return;
    }
    const QString before = std::exchange(m_loopPlace, lineText(loop->place));
    if (!before.isEmpty() && before != m_loopPlace) {
        emit m_session.events()->message(
            Severity::Info,
            tr("The time step now counts the loop at %1, not that at %2.").arg(m_loopPlace, before),
            tr("Click the count beside the slider to choose."));
    }
}

void StepBar::present() {
    const TimeSteps& steps = m_session.timeSteps();
    const StepLoop* loop = steps.chosen(m_look->rank());
    if (m_slider->isSliderDown() || m_wanted || !m_session.control().operation().isEmpty()) {
        return;
    }
    const bool hasHistory = m_runSlider->present();
    m_runSlider->setVisible(hasHistory);
    m_slider->setVisible(!hasHistory);
    if (hasHistory) {
        presentHistory(*m_session.savedRanks()->history());
        return;
    }
    const RankView view = m_session.ranks().rank(m_look->rank());
    const QSignalBlocker quietSlider(m_slider);
    const QSignalBlocker quietNumber(m_number);
    setEnabled(!steps.loops(m_look->rank()).empty());
    m_slider->setEnabled(loop != nullptr);
    m_number->setEnabled(loop != nullptr);
    if (const QString outside = loop != nullptr ? tr("choose") : u"–"_s;
        m_number->specialValueText() != outside) {
        m_number->setSpecialValueText(outside);
    }
    const bool isBusy = steps.busy(view.rank) && view.phase != RankPhase::Running;
    if (loop != nullptr) {
        m_loops->setText(tr("of %L1").arg(loop->last()));
        m_loops->setToolTip(u"<p>%1</p>"_s.arg(loop->text().toHtmlEscaped()));
    } else if (steps.needsPatience(view.rank) && !isBusy) {
        m_loops->setText(tr("of ?"));
        m_loops->setToolTip(
            tr("<p>The loop has no counter that can be read. Click to count its passes.</p>"));
    } else if (m_session.recording().timeline().isPartial()) {
        m_loops->setText(tr("not loaded"));
        m_loops->setToolTip(tr("Time steps need all events. Whole run in the diagram loads them."));
    } else {
        m_loops->setText(isBusy ? tr("of …") : tr("no loop"));
        m_loops->setToolTip(steps.problem(view.rank).toHtmlEscaped());
    }
    announceLoop();
    const int first = loop != nullptr ? sliderValueOf(loop->firstWhole()) : 0;
    const int last = loop != nullptr ? sliderValueOf(loop->last()) : 0;
    // The box shows its special text at this value. It accepts unsaved steps, so that they get an answer.
    const int outside = loop != nullptr ? std::min(sliderValueOf(loop->first()), 1) - 1 : 0;
    const StepSpan here = steps.stepsOf(view);
    int shown = here.first <= here.last ? sliderValueOf(here.first) : outside;
    const bool isPending = here.first != here.last && (isBusy || m_due.isActive());
    if (isPending && (here.last < here.first || m_number->value() == here.last)) {
        shown = m_number->value();
    }
    if (m_number->minimum() != outside || m_number->maximum() != last ||
        m_number->value() != shown) { // either call discards a half-typed number
        m_number->setRange(outside, last);
        m_number->setValue(shown);
    }
    m_slider->setRange(std::min(first, last), last);
    m_slider->setPageStep(std::max(1, (last - first + 1) / 10));
    const bool isAfterLoop = shown == outside && loop != nullptr && loop->exit &&
                             callsBefore(m_session.recording().timeline(), view.rank,
                                         EventIndex(view.place.event.value() + 1)) >= loop->exit->gap;
    m_slider->setValue(isAfterLoop ? last : shown);
}

/// The box accepts any step, because only a replay tells which ones the run has.
void StepBar::presentHistory(const HistoryApi& history) {
    const TimeSteps& steps = m_session.timeSteps();
    const RankView view = m_session.ranks().rank(m_look->rank());
    const StepLoop* loop = steps.chosen(view.rank);
    const std::optional<ReadySpan> span = history.spanOf(view.rank);
    const bool hasNumbers = loop != nullptr && !loop->countsFromLateStart();
    if (hasNumbers && span && (span->reachesEnd || loop->exit)) {
        m_lastOfHistory = sliderValueOf(loop->last());
    }
    setEnabled(true);
    m_number->setEnabled(true);
    m_loops->setText(m_lastOfHistory ? tr("of %L1").arg(*m_lastOfHistory) : tr("of ?"));
    m_loops->setToolTip(loop != nullptr ? u"<p>%1</p>"_s.arg(loop->text().toHtmlEscaped()) : QString());
    const QSignalBlocker quiet(m_number);
    constexpr int kNoStep = -1;
    const StepSpan here = steps.stepsOf(view);
    const int shown = hasNumbers && here.first <= here.last ? sliderValueOf(here.first) : kNoStep;
    if (m_number->maximum() != INT_MAX ||
        m_number->value() != shown) { // each call discards a half-typed number
        m_number->setSpecialValueText(tr("choose"));
        m_number->setRange(kNoStep, INT_MAX);
        m_number->setValue(shown);
    }
}

void StepBar::fillMenu() {
    const TimeSteps& steps = m_session.timeSteps();
    QMenu* menu = m_loops->menu();
    const auto add = [&](QString text, const QString& word) {
        return menu->addAction(text.replace(u'&', u"&&"_s), this,
                               [this, word] { emit m_look->commandWanted(u"time-steps"_s, {word}); });
    };
    menu->clear();
    for (const StepLoop* loop : steps.loops(m_look->rank())) {
        QAction* action = add(loop->text(), QString::number(menu->actions().size() + 1));
        action->setCheckable(true);
        action->setChecked(loop == steps.chosen(m_look->rank()));
    }
    menu->addSeparator();
    add(tr("Detect the time loop"), u"search"_s);
}

} // namespace stopline::app
