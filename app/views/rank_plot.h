#pragma once

#include "replay/debugger/session/inspect/array_data.h"
#include "replay/debugger/session/inspect/rank_values.h"

#include <QWidget>

namespace stopline::app {

/// One number per rank. Outliers are squares; NaN and infinity are crosses on a band. AcrossDock creates it,
/// and its Qt parent owns it.
class RankPlot : public QWidget {
    Q_OBJECT
  public:
    using QWidget::QWidget;
    void setValues(const QVector<replay::AnswerGroup>& groups, int rankCount);

  signals:
    void rankClicked(stopline::RankId rank);

  protected:
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;

  private:
    [[nodiscard]] QRectF area() const;

    QVector<replay::AnswerGroup> m_groups;
    replay::ValueRange m_range;
    int m_rankCount = 1;
};

} // namespace stopline::app
