#pragma once

#include "replay/analyses/checks/findings/finding.h"

#include <QWidget>

namespace stopline::app {

/// Draws who waits for whom. A node is a rank, or all ranks at one call site. FindingsDock creates it, and
/// its Qt parent owns it.
class WaitGraphView : public QWidget {
    Q_OBJECT
  public:
    explicit WaitGraphView(QWidget* parent);
    void setFinding(const replay::Finding& finding);
    [[nodiscard]] QRectF nodeRect(int index) const;
    [[nodiscard]] QSize sizeHint() const override { return {440, 160}; }

  signals:
    void sideChosen(int index);

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;

  private:
    [[nodiscard]] int nodeCount() const;
    void drawWait(QPainter& painter, int from, int to) const;

    replay::Finding m_finding;
};

} // namespace stopline::app
