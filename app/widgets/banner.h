#pragma once

#include <QFrame>
#include <QPainter>

namespace stopline::app {

inline constexpr QRgb kPastTint = 0x009e73;

/// A tinted strip above the source. It paints itself, because a style sheet would keep its children from
/// following a change of theme.
class Banner : public QFrame {
  public:
    Banner(QColor tint, QWidget* parent) : QFrame(parent), m_tint(tint) {}
    /// A minor banner does not cover another one when it appears.
    [[nodiscard]] bool isMinor() const { return m_minor; }

  protected:
    /// After a change it counts as new.
    void setMinor(bool minor) {
        if (std::exchange(m_minor, minor) != minor) {
            hide();
        }
    }
    void paintEvent(QPaintEvent*) override {
        QPainter painter(this);
        painter.fillRect(0, 0, 4, height(), m_tint);
        painter.setOpacity(0.24);
        painter.fillRect(rect(), m_tint);
    }

  private:
    QColor m_tint;
    bool m_minor = false;
};

} // namespace stopline::app
