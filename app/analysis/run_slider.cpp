#include "app/analysis/run_slider.h"

#include "replay/debugger/session/api/history_api.h"
#include "replay/debugger/session/api/saved_rank_api.h"
#include "viewer/paint/palette.h"

#include <QMouseEvent>
#include <QPainter>
#include <QStyle>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kRunSliderSteps = 10'000;

const HistoryApi* historyOfSlider(RunSlider::Access session) {
    return session.savedRanks() != nullptr ? session.savedRanks()->history() : nullptr;
}

/// The time on the diagram's axis, from the end of the rank's MPI_Init to its last event.
std::pair<TimeNs, TimeNs> runTimeOf(const Timeline& timeline, RankId rank) {
    const EventIndex last = timeline.lastEvent(rank);
    const EventIndex first = std::min(EventIndex(timeline.firstEvent(rank).value() + 1), last);
    return {timeline.axisTime(rank, first), timeline.axisTime(rank, last)};
}

bool hasCallsToSlide(const Timeline& timeline, RankId rank) {
    return rank.value() < timeline.rankCount() && timeline.callCount(rank) > 1;
}

} // namespace

RunSlider::RunSlider(Access session, Look* look, QWidget* parent)
    : QSlider(Qt::Horizontal, parent), m_session(session), m_look(look) {
    setObjectName(u"runTime"_s);
    setAccessibleName(tr("Time of the run"));
    setToolTip(
        tr("<p>Take all ranks to a time of the run. The ticks are the sets of images, from which a replay "
           "begins. The green time is ready at once.</p>"));
    setTracking(false);
    setFocusPolicy(Qt::TabFocus);
    setRange(0, kRunSliderSteps);
    setSingleStep(kRunSliderSteps / 200);
    setPageStep(kRunSliderSteps / 10);
    setMinimumHeight(sizeHint().height() + fontMetrics().height() / 2);
    connect(this, &QSlider::valueChanged, this, &RunSlider::moveRanks);
    if (const SavedRankApi* saved = session.savedRanks()) {
        connect(saved, &SavedRankApi::spansChanged, this, qOverload<>(&QWidget::update));
    }
}

int RunSlider::valueOf(RankId rank, EventIndex event) const {
    const Timeline& timeline = m_session.recording().timeline();
    if (!hasCallsToSlide(timeline, rank)) {
        return 0;
    }
    const auto [begin, end] = runTimeOf(timeline, rank);
    const TimeNs time =
        timeline.axisTime(rank, std::clamp(event, timeline.firstEvent(rank), timeline.lastEvent(rank)));
    const double share = (double(time) - double(begin)) / std::max(double(end - begin), 1.0);
    return int(std::clamp(share, 0.0, 1.0) * kRunSliderSteps);
}

int RunSlider::pixelOf(int value) const {
    const int handle = style()->pixelMetric(QStyle::PM_SliderLength, nullptr, this);
    return handle / 2 + QStyle::sliderPositionFromValue(minimum(), maximum(), value, width() - handle);
}

bool RunSlider::present() {
    if (historyOfSlider(m_session) == nullptr) {
        return false;
    }
    const RankView view = m_session.ranks().rank(m_look->rank());
    if (!isSliderDown() && view.place.event.value() != 0) {
        const QSignalBlocker quiet(this);
        setValue(valueOf(view.rank, view.place.event));
    }
    update();
    return true;
}

void RunSlider::moveRanks(int value) {
    const Timeline& timeline = m_session.recording().timeline();
    const RankId rank = m_look->rank();
    if (!hasCallsToSlide(timeline, rank)) {
        return;
    }
    const auto [begin, end] = runTimeOf(timeline, rank);
    const auto time = TimeNs(double(begin) + double(end - begin) * value / kRunSliderSteps);
    const EventIndex second(timeline.firstEvent(rank).value() + 2); // no replay stands before MPI_Init
    const EventIndex event = std::clamp(timeline.eventAtTime(rank, time), second, timeline.lastEvent(rank));
    if (value == maximum() && m_session.ranks().rank(rank).past) {
        emit m_look->commandWanted(u"present"_s);
        return;
    }
    emit m_look->commandWanted(u"point"_s,
                               {QString::number(rank.value()), QString::number(event.value()), u"before"_s});
    emit m_look->commandWanted(u"go"_s, {u"nearest"_s});
}

/// The handle jumps to a press, and the slider then treats that as the start of a drag.
void RunSlider::mousePressEvent(QMouseEvent* event) {
    if (event->button() == Qt::LeftButton) {
        const int handle = style()->pixelMetric(QStyle::PM_SliderLength, nullptr, this);
        setSliderPosition(QStyle::sliderValueFromPosition(minimum(), maximum(), event->pos().x() - handle / 2,
                                                          width() - handle));
    }
    QSlider::mousePressEvent(event);
}

void RunSlider::paintEvent(QPaintEvent* event) {
    if (const HistoryApi* history = historyOfSlider(m_session)) {
        constexpr int kBarHeight = 3;
        QPainter painter(this);
        const RankId rank = m_look->rank();
        for (const ReadySpan& span : history->readySpans(rank)) {
            const int left = pixelOf(valueOf(rank, span.first));
            const int right = std::max(pixelOf(valueOf(rank, span.last)), left + kBarHeight);
            painter.fillRect(left, height() - kBarHeight, right - left, kBarHeight, viewer::Palette::kReady);
        }
        for (const SetPlace& set : history->sets()) {
            painter.fillRect(pixelOf(valueOf(RankId(0), set.event)), height() - 2 * kBarHeight, 1,
                             2 * kBarHeight, palette().windowText());
        }
    }
    QSlider::paintEvent(event);
}

} // namespace stopline::app
