#pragma once

#include "app/widgets/look.h"

#include <QSlider>
#include <QSpinBox>
#include <QTimer>
#include <QToolButton>

#include <optional>

namespace stopline::replay {
class HistoryApi;
struct StepLoop;
} // namespace stopline::replay

namespace stopline::app {

class RunSlider;

/// Shows the time step of the shown rank, takes all ranks to another one, and lets the user choose the time
/// loop. It also keeps the time steps of that rank up to date. MainWindow creates it, and its Qt parent owns
/// it.
class StepBar : public QWidget {
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::RecordingApi, replay::SearchApi,
                                replay::CheckpointApi>;

    StepBar(Access session, Look* look, QWidget* parent);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void refresh();
    void present();
    void presentHistory(const replay::HistoryApi& history);
    void announceLoop();
    void fillMenu();
    void moveTo(int number);
    void warnOfUnsavedStep(const replay::StepLoop& loop);

    Access m_session;
    Look* m_look;
    QSlider* m_slider = new QSlider(Qt::Horizontal, this);
    RunSlider* m_runSlider; ///< It takes the place of the other slider while a long history is open.
    QSpinBox* m_number = new QSpinBox(this);
    QToolButton* m_loops = new QToolButton(this);
    QTimer m_due{this};
    QString m_loopPlace;                ///< The place of the last source loop that was shown.
    std::optional<int> m_lastOfHistory; ///< A span with the end of a long history has had this last step.
    std::optional<int> m_wanted;        ///< The step that was chosen during a move.
};

} // namespace stopline::app
