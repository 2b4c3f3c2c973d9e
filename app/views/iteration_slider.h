#pragma once

#include "replay/analysis/iteration_search.h"
#include "replay/session/api/uses.h"

#include <QComboBox>
#include <QSlider>
#include <QSpinBox>
#include <QTimer>

namespace stopline::app {

class Look;

/// Shows the iteration of the shown rank, and takes all ranks to another one.
class IterationSlider : public QWidget {
    Q_OBJECT
  public:
    using Access = replay::Uses<replay::RankApi, replay::ControlApi, replay::RecordingApi>;

    IterationSlider(Access session, Look* look, QWidget* parent);

  protected:
    void showEvent(QShowEvent* event) override;

  private:
    void refresh();
    void present();
    void moveTo(int number);

    Access m_session;
    Look* m_look;
    QSlider* m_slider = new QSlider(Qt::Horizontal, this);
    QSpinBox* m_number = new QSpinBox(this);
    QComboBox* m_loops = new QComboBox(this);
    QTimer m_due;
    std::optional<replay::IterationSearch> m_search;
    /// The rank, its calls and the loop that `m_search` is about.
    std::tuple<RankId, std::uint32_t, int> m_subject;
    int m_loop = 0;
    int m_wanted = 0; ///< the iteration that was chosen during a move
};

} // namespace stopline::app
