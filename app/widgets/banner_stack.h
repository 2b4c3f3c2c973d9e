#pragma once

#include <QLabel>
#include <QWidget>

class QToolButton;

namespace stopline::app {

/// Shows one of the banners that want to be seen: the one that has appeared last. A button leads to the
/// others. The banners show and hide themselves as usual. MainWindow creates it, and its Qt parent owns it.
class BannerStack : public QWidget {
  public:
    /// Takes ownership of `messages`, which covers no banner: it appears below one, or in place of the hint.
    BannerStack(QWidget* messages, QWidget* parent);
    /// Fills the strip while no banner does, so that the source never moves.
    void setHint(const QString& text) { m_hint->setText(text); }
    /// Takes ownership.
    void add(QWidget* banner);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void present();

    QWidget* m_messages;
    QWidget* m_strip = new QWidget(this);
    QToolButton* m_more;
    QLabel* m_hint = new QLabel(this);
    QList<QWidget*> m_all;
    QList<QWidget*> m_wanted; ///< The first is on show.
};

} // namespace stopline::app
