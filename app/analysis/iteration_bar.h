#pragma once

#include "app/widgets/look.h"
#include "viewer/widget/diagram_widget.h"
#ifndef Q_MOC_RUN
#include "replay/debugger/session/api/uses.h"
#include "replay/model/summaries/iteration_search.h"
#include "viewer/widget/idle_task.h"
#endif

#include <QComboBox>
#include <QElapsedTimer>
#include <QHideEvent>
#include <QShowEvent>
#include <QSpinBox>
#include <QToolButton>

namespace stopline::app {

/// Keeps the iterations of the shown rank on the diagram's ruler, and jumps to them. While it is hidden, the
/// ruler has the time steps. DiagramTools creates it, and its Qt parent owns it.
class IterationBar : public QWidget {
    Q_OBJECT
  public:
    using Access =
        replay::Uses<replay::RankApi, replay::RecordingApi, replay::SearchApi, replay::CheckpointApi>;

    IterationBar(Access session, Look* look, viewer::DiagramWidget* diagram, QWidget* parent);

    /// Shows the rank, and jumps once its iterations are known.
    void showIteration(RankId rank, std::size_t loop, std::uint32_t number);
    /// Searches all ranks that the filter shows. A second call cancels the search.
    void findFirstDifference();
    void showNextDifference();
    [[nodiscard]] bool busy() const { return m_finding.running() || m_comparing.running(); }

  signals:
    void told(const QString& text);

  protected:
    void showEvent(QShowEvent* /*event*/) override {
        restart();
        m_finding.runNow();
    }
    // Also sent while the window is destroyed, when m_look is already gone.
    void hideEvent(QHideEvent* /*event*/) override { findAgain(); }

  private:
    void restart();
    void findAgain();
    void noteGrowth();
    bool find(replay::Deadline deadline);
    bool compare(replay::Deadline deadline);
    void stopComparing();
    void present(std::shared_ptr<const replay::Iterations> iterations,
                 const std::vector<replay::Loop>& loops);
    void jump(std::uint32_t number);

    Access m_session;
    Look* m_look;
    viewer::DiagramWidget* m_diagram;
    QSpinBox* m_number;
    QComboBox* m_loops;
    QToolButton* m_first;
    QToolButton* m_next;
    RankId m_rank;
    std::size_t m_loop = 0;
    std::uint32_t m_wanted = 0; ///< The iteration to jump to after the search.
    bool m_grown = false;       ///< It is true if the history has grown since the search began.
    int m_restMs = 0;           ///< The pause between searches, so that a growing history keeps no core busy.
    QElapsedTimer m_searchTime;
    std::shared_ptr<const replay::Iterations> m_iterations;
    std::optional<replay::IterationSearch> m_search;
    std::optional<replay::DifferenceSearch> m_differences;
    viewer::IdleTask m_finding;
    viewer::IdleTask m_comparing;
};

} // namespace stopline::app
