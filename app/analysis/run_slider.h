#pragma once

#include "app/widgets/look.h"

#include <QSlider>

namespace stopline::app {

/// A slider over the time of a long history. It marks the sets, and the time that needs no further replay. It
/// needs no replay itself, whereas the time steps are known only in the replayed time. StepBar owns it.
class RunSlider : public QSlider {
  public:
    using Access = replay::Uses<replay::RankApi, replay::RecordingApi>;

    RunSlider(Access session, Look* look, QWidget* parent);

    /// Puts the handle at the place of the shown rank. Returns false unless a long history is open.
    bool present();

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;

  private:
    [[nodiscard]] int valueOf(RankId rank, EventIndex event) const;
    [[nodiscard]] int pixelOf(int value) const;
    void moveRanks(int value);

    Access m_session;
    Look* m_look;
};

} // namespace stopline::app
