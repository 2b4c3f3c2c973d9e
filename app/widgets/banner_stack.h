#pragma once

#include <QWidget>

class QToolButton;

namespace stopline::app {

/// Shows one of the banners that want to be seen: the one that has appeared last. A button leads to the
/// others. The banners show and hide themselves as usual.
class BannerStack : public QWidget {
  public:
    explicit BannerStack(QWidget* parent);
    /// Takes ownership.
    void add(QWidget* banner);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void present();

    QToolButton* m_more;
    QList<QWidget*> m_all;
    QList<QWidget*> m_wanted; ///< the first is on show
};

} // namespace stopline::app
