// The search field of the user guide, with its list of results.
#pragma once

#include "app/window/guide_index.h"

#include <QWidget>

#include <functional>
#include <optional>

class QLabel;
class QLineEdit;
class QListWidget;
class QTextBrowser;

namespace stopline::app {

class GuideSearch : public QWidget {
    Q_OBJECT
  public:
    /// The results take the place of `contents` while the field has a text, and open their pages in `view`.
    /// `makeIndex` is called at the first search.
    GuideSearch(QWidget* contents, QTextBrowser* view, std::function<GuideIndex()> makeIndex,
                QWidget* parent);

  protected:
    bool eventFilter(QObject* watched, QEvent* event) override;

  private:
    void search();
    void showMatch(int row);
    void highlightWords();

    QWidget* m_contents;
    QTextBrowser* m_view;
    QLineEdit* m_field;
    QLabel* m_count;
    QListWidget* m_results;
    std::function<GuideIndex()> m_makeIndex;
    std::optional<GuideIndex> m_index;
    QList<GuideMatch> m_matches;
};

} // namespace stopline::app
