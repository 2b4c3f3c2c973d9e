#include "app/analysis/step_bar.h"

#include "app/widgets/steady_width.h"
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
#include <utility>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

StepBar::StepBar(Access session, Look* look, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look) {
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
    fixWidthFor(*m_loops, {tr("of 00,000 (guess)")});
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(14, 0, 4, 0);
    row->addWidget(new QLabel(tr("Time step"), this));
    row->addWidget(m_slider, 1);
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
    connect(look, &Look::mainThreadChanged, this, &StepBar::present);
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
        moveTo(0);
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

std::pair<int, int> StepBar::reachableSteps(int count) const {
    const RankId rank = m_look->rank();
    const TimeSteps& steps = m_session.timeSteps();
    const SavedRankApi* ranks = m_session.savedRanks();
    const std::optional<LoneRank> saved = ranks != nullptr ? ranks->savedEvents(rank) : std::nullopt;
    const StepLoop* loop = steps.chosen(rank);
    if (!saved || loop == nullptr || count == 0) {
        return {1, std::max(1, count)};
    }
    const Timeline& timeline = m_session.recording().timeline();
    const int last =
        std::clamp(int(steps.stepAt(rank, std::min(saved->last, timeline.lastEvent(rank)))), 1, count);
    int first = std::clamp(int(steps.stepAt(rank, saved->first)), 1, last);
    if (timeline
            .call({rank,
                   CallIndex{loop->steps->calls(std::min<std::uint32_t>(first, loop->steps->count())).first}})
            .begin < saved->first) {
        first = std::min(first + 1, last);
    }
    return {first, std::cmp_less(last, loop->steps->count()) ? last : count};
}

void StepBar::moveTo(int number) {
    m_wanted = number;
    m_due.start(0);
}

void StepBar::refresh() {
    if (!m_session.control().operation().isEmpty()) {
        return;
    }
    if (const int number = std::exchange(m_wanted, 0); number > 0) {
        const StepLoop* loop = m_session.timeSteps().chosen(m_look->rank());
        const auto [first, last] = reachableSteps(m_number->maximum());
        if (loop != nullptr && (number < first || number > last)) {
            emit m_session.events()->message(
                Severity::Warning,
                tr("The recording has saved only the time steps %1 to %2 of rank %3.")
                    .arg(first)
                    .arg(last)
                    .arg(rankText(m_look->rank())),
                m_session.savedRanks()->history()
                    ? tr("The history has the others. In Commands, `extract step %1` replays that one.")
                          .arg(number)
                    : tr("Record with a larger --last to keep more."));
            present();
        } else if (loop != nullptr &&
                   std::cmp_greater(number, loop->steps->count())) { // it has made no call yet
            emit m_look->commandWanted(u"present"_s, {});
        } else {
            emit m_look->commandWanted(u"goto-time-step"_s, {QString::number(number), u"same-line"_s});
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
    if (m_slider->isSliderDown() || m_wanted != 0 || !m_session.control().operation().isEmpty()) {
        return;
    }
    const int count =
        int(steps.countOf(m_session.ranks().rank(m_look->rank()), m_look->framesWithMainThread()));
    const int step =
        int(steps.stepOf(m_session.ranks().rank(m_look->rank()), m_look->framesWithMainThread()));
    const QSignalBlocker quietSlider(m_slider);
    const QSignalBlocker quietNumber(m_number);
    setEnabled(!steps.loops(m_look->rank()).empty());
    m_slider->setEnabled(loop != nullptr);
    m_number->setEnabled(loop != nullptr);
    if (const QString outside = loop != nullptr ? tr("choose") : u"–"_s;
        m_number->specialValueText() != outside) {
        m_number->setSpecialValueText(outside);
    }
    const bool counts =
        steps.busy(m_look->rank()) && m_session.ranks().rank(m_look->rank()).phase != RankPhase::Running;
    QString total = loop != nullptr ? tr("of %L1").arg(count) : tr("no loop");
    QString tip = loop != nullptr ? u"<p>%1</p>"_s.arg(loop->text().toHtmlEscaped()) : QString();
    if (steps.isGuess(m_look->rank())) {
        total += tr(" (guess)");
        tip += tr("<p>These time steps are a guess from repeating MPI calls. Click to find the loop in the "
                  "source.</p>");
    }
    m_loops->setText(counts ? tr("of …") : total);
    m_loops->setToolTip(tip);
    announceLoop();
    const int shown = step <= count ? step : 0;
    if (m_number->maximum() != count ||
        m_number->value() != shown) { // either call discards a half-typed number
        m_number->setMaximum(count);
        m_number->setValue(shown);
    }
    const auto [first, last] = reachableSteps(count);
    m_slider->setRange(first, last);
    m_slider->setPageStep(std::max(1, (last - first + 1) / 10));
    m_slider->setValue(step);
}

void StepBar::fillMenu() {
    const TimeSteps& steps = m_session.timeSteps();
    QMenu* menu = m_loops->menu();
    const auto add = [&](QString text, const QString& word) {
        return menu->addAction(text.replace(u'&', u"&&"_s), this,
                               [this, word] { emit m_look->commandWanted(u"time-steps"_s, {word}); });
    };
    menu->clear();
    for (const StepLoop& loop : steps.loops(m_look->rank())) {
        QAction* action = add(loop.isGuess() ? tr("%1 (a guess)").arg(loop.text()) : loop.text(),
                              QString::number(menu->actions().size() + 1));
        action->setCheckable(true);
        action->setChecked(&loop == steps.chosen(m_look->rank()));
    }
    menu->addSeparator();
    add(tr("Replay the run to find its loops"), u"search"_s);
}

} // namespace stopline::app
