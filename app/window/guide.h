// The user guide in a window of its own: the README and the pages of the manual.
#pragma once

#include <QDialog>

class QTextBrowser;

namespace stopline::app {

class Guide : public QDialog {
    Q_OBJECT
  public:
    explicit Guide(QWidget* parent = nullptr);
    [[nodiscard]] QTextBrowser* view() const { return m_view; }

  private:
    QTextBrowser* m_view;
};

/// All pages as Markdown, with captions in place of pictures.
[[nodiscard]] QString guideText();

} // namespace stopline::app
