#pragma once

#include <QLabel>
#include <QWidget>

class QToolButton;

namespace stopline::app {

/// Shows one of the banners that want to be seen: the one that has appeared last. A button leads to the
/// others. The banners show and hide themselves as usual.
class BannerStack : public QWidget {
  public:
    explicit BannerStack(QWidget* parent);
    /// Fills the strip while no banner does, so that the source never moves.
    void setHint(const QString& text) { m_hint->setText(text); }
    /// Takes ownership.
    void add(QWidget* banner);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void present();

    QToolButton* m_more;
    QLabel* m_hint = new QLabel(this);
    QList<QWidget*> m_all;
    QList<QWidget*> m_wanted; ///< the first is on show
};

} // namespace stopline::app
