#include "app/analysis/iteration_bar.h"

#include "app/script/analysis_text.h"
#include "app/script/text.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <QHBoxLayout>
#include <QLabel>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

IterationBar::IterationBar(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent)
    : QWidget(parent), m_session(session), m_look(look), m_diagram(diagram), m_number(new QSpinBox(this)),
      m_loops(new QComboBox(this)), m_first(new QToolButton(this)), m_next(new QToolButton(this)),
      m_finding([this](Deadline deadline) { return find(deadline); }),
      m_comparing([this](Deadline deadline) { return compare(deadline); }) {
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(4, 0, 4, 0);
    row->setSpacing(4);
    for (QWidget* part : std::initializer_list<QWidget*>{new QLabel(tr("Iteration"), this), m_number, m_loops,
                                                         m_first, m_next}) {
        row->addWidget(part);
    }
    setSizePolicy(QSizePolicy::Fixed, QSizePolicy::Fixed);
    setFocusProxy(m_number);
    m_number->setObjectName(u"iterationNumber"_s);
    m_number->setAccessibleName(tr("Iteration"));
    m_number->setKeyboardTracking(false);
    m_number->setSpecialValueText(u"–"_s);
    m_loops->setAccessibleName(tr("Loop"));
    m_loops->setSizeAdjustPolicy(QComboBox::AdjustToContents);
    m_first->setToolTip(tr("Go to the first iteration that differs from the usual one, on any rank"));
    m_next->setText(tr("Next"));

    connect(m_number, &QSpinBox::valueChanged, this, &IterationBar::jump);
    connect(diagram, &viewer::DiagramWidget::iterationClicked, this, &IterationBar::jump);
    connect(m_loops, &QComboBox::activated, this,
            [this](int loop) { showIteration(m_rank, std::size_t(loop), 0); });
    connect(m_first, &QToolButton::clicked, this, &IterationBar::findFirstDifference);
    connect(m_next, &QToolButton::clicked, this, &IterationBar::showNextDifference);
    connect(diagram, &viewer::DiagramWidget::rangeChanged, this, [this] {
        const auto number = std::uint32_t(m_number->value());
        const RunRange::Events events = m_diagram->range().events(m_session.recording().timeline(), m_rank);
        // Without a range, the iterations may belong to a timeline that has just been replaced.
        if (m_diagram->rangeText().isEmpty() ||
            (number > 0 && m_iterations->bounds(number) != std::pair(events.first, events.end))) {
            m_number->setValue(0);
        }
    });
    connect(m_session.events(), &SessionEvents::timelineChanged, this, &IterationBar::noteGrowth);
    connect(m_session.events(), &SessionEvents::focusChanged, this, [this] {
        if (m_rank != m_look->rank()) {
            restart();
        }
    });
    connect(&session.timeSteps(), &TimeSteps::changed, this, [this] {
        if (!isVisible()) {
            restart();
        }
    });
    const auto reset = [this] {
        stopComparing();
        present(nullptr, {});
        restart();
    };
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, reset);
    reset();
}

void IterationBar::restart() {
    m_rank = m_look->rank();
    findAgain();
}

void IterationBar::findAgain() {
    m_wanted = 0;
    m_search.reset();
    m_finding.start();
}

void IterationBar::noteGrowth() {
    m_grown = true;
    if (!m_finding.running()) {
        m_finding.start(m_restMs);
    }
}

bool IterationBar::find(Deadline deadline) {
    if (m_session.recording().timeline().isPartial()) { // Iterations are numbered from the start of the run.
        present(nullptr, {});
        return true;
    }
    if (const StepLoop* loop = m_session.timeSteps().chosen(m_rank); loop != nullptr && !isVisible()) {
        // Of a long run, the ruler has the part around the rank that replays have scanned.
        const Timeline& timeline = m_session.recording().timeline();
        const EventIndex next(m_session.ranks().rank(m_rank).place.event.value() + 1);
        const Gap gap = std::clamp(callsBefore(timeline, m_rank, next), loop->passes.front().head.gap,
                                   loop->passes.back().head.gap);
        present(loop->iterationsAround(gap, timeline), {});
        return true;
    }
    if (!isVisible() &&
        (m_session.timeSteps().busy(m_rank) || !m_session.timeSteps().loops(m_rank).empty())) {
        present(nullptr, {});
        return true;
    }
    if (!m_search) {
        m_search.emplace(m_session.recording().timeline(), m_rank, m_loop);
        m_grown = false;
        m_searchTime.start();
    }
    if (!m_search->advance(deadline)) {
        return false;
    }
    if (!m_search->iterations() && std::exchange(m_loop, 0) != 0) { // this rank has fewer loops
        m_search.reset();
        return false;
    }
    present(m_search->iterations(), m_search->loops());
    m_search.reset();
    m_restMs = int(3 * m_searchTime.elapsed());
    jump(std::exchange(m_wanted, 0));
    if (m_grown) {
        noteGrowth();
    }
    return true;
}

void IterationBar::present(std::shared_ptr<const Iterations> iterations, const std::vector<Loop>& loops) {
    m_iterations = std::move(iterations);
    m_diagram->setIterations(m_iterations, !isVisible() && m_session.timeSteps().chosen(m_rank) != nullptr);
    m_loops->clear();
    for (const Loop& loop : loops) {
        m_loops->addItem(tr("of %L1").arg(loop.iterations));
        m_loops->setItemData(m_loops->count() - 1,
                             u"<p>%1</p>"_s.arg(loopText(m_session, m_rank, loop).toHtmlEscaped()),
                             Qt::ToolTipRole);
    }
    if (loops.empty()) {
        m_loops->addItem(m_session.recording().timeline().isPartial() ? tr("not loaded") : tr("no loop"));
    }
    m_loops->setCurrentIndex(loops.empty() ? 0 : int(m_loop));
    m_loops->setToolTip(m_loops->currentData(Qt::ToolTipRole).toString());
    m_loops->setEnabled(!loops.empty());
    const QSignalBlocker quiet(m_number);
    m_number->setMaximum(m_iterations ? int(m_iterations->count()) : 0);
    m_number->setEnabled(m_iterations != nullptr);
    const std::uint32_t differing = m_iterations ? m_iterations->differingCount() : 0;
    m_next->setEnabled(differing > 0);
    m_next->setToolTip(tr("Go to the next differing iteration of rank %1, which has %L2")
                           .arg(rankText(m_rank))
                           .arg(differing));
}

void IterationBar::jump(std::uint32_t number) {
    if (!m_iterations || number == 0 || number > m_iterations->count()) {
        return;
    }
    const RankId rank = m_iterations->rank();
    const auto [from, to] = m_iterations->bounds(number);
    const auto difference = m_iterations->difference(number);
    m_diagram->selectRange(rank, from, to);
    m_diagram->fitRange();
    m_look->selectCall(
        difference ? difference->call : CallRef{rank, CallIndex{m_iterations->calls(number).first}}, true);
    const QSignalBlocker quiet(m_number);
    m_number->setValue(int(number));
    emit told(tr("Rank %1, %2").arg(rankText(rank), iterationText(m_session, *m_iterations, number)));
}

void IterationBar::showIteration(RankId rank, std::size_t loop, std::uint32_t number) {
    m_look->showRank(rank);
    m_loop = loop;
    restart();
    m_wanted = number;
    m_finding.runNow();
}

void IterationBar::showNextDifference() {
    if (const auto next =
            m_iterations ? m_iterations->nextDiffering(std::uint32_t(m_number->value())) : std::nullopt) {
        jump(*next);
    } else {
        emit told(tr("No later iteration of rank %1 differs.").arg(rankText(m_rank)));
    }
}

void IterationBar::findFirstDifference() {
    if (m_comparing.running()) {
        stopComparing();
        return;
    }
    std::vector<RankId> ranks;
    for (int rank = 0; rank < m_session.ranks().rankCount(); ++rank) {
        if (m_diagram->filter().hasRank(RankId{rank})) {
            ranks.emplace_back(rank);
        }
    }
    m_differences.emplace(m_session.recording().timeline(), std::move(ranks), m_loop);
    m_comparing.runNow();
}

bool IterationBar::compare(Deadline deadline) {
    if (!m_differences->advance(deadline)) {
        m_first->setText(tr("Cancel (%1%)").arg(int(100 * m_differences->progress())));
        return false;
    }
    const auto found = m_differences->earliest();
    stopComparing();
    if (const auto number = found ? found->nextDiffering(0) : std::nullopt) {
        showIteration(found->rank(), m_loop, *number);
    } else {
        emit told(found ? tr("No iteration differs.") : tr("No rank repeats its calls."));
    }
    return true;
}

void IterationBar::stopComparing() {
    m_comparing.cancel();
    m_differences.reset();
    m_first->setText(tr("First difference"));
}

} // namespace stopline::app
