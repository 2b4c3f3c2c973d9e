#pragma once

#include "app/widgets/look.h"

#include <QSlider>
#include <QSpinBox>
#include <QTimer>
#include <QToolButton>

#include <optional>

namespace stopline::replay {
struct StepLoop;
}

namespace stopline::app {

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
    void announceLoop();
    void fillMenu();
    void moveTo(int number);
    void warnOfUnsavedStep(int number, const replay::StepLoop& loop);

    Access m_session;
    Look* m_look;
    QSlider* m_slider = new QSlider(Qt::Horizontal, this);
    QSpinBox* m_number = new QSpinBox(this);
    QToolButton* m_loops = new QToolButton(this);
    QTimer m_due{this};
    QString m_loopPlace;         ///< The place of the last source loop that was shown.
    std::optional<int> m_wanted; ///< The step that was chosen during a move.
};

} // namespace stopline::app
