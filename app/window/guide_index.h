// Finds the sections of the user guide that contain some words.
#pragma once

#include <QList>
#include <QString>
#include <QUrl>

namespace stopline::app {

struct GuideMatch {
    QUrl page;
    QString pageTitle;
    QString heading;
    /// The position in the page's QTextDocument of the whole query if the section has it, or else of its
    /// first word.
    int position = 0;
};

/// An index of the guide's pages by section. GuideSearch owns it, and builds it at the first search.
class GuideIndex {
  public:
    void addPage(const QUrl& page, const QString& title, const QString& markdown);
    /// Returns the sections that contain all words, in any case. A match in the heading comes first, then the
    /// words as a phrase. Equal matches keep the order of the pages.
    [[nodiscard]] QList<GuideMatch> find(const QString& query) const;

  private:
    struct Section {
        GuideMatch start;
        QString text; ///< The text includes its heading. An offset in it is an offset from `start.position`.
    };
    QList<Section> m_sections;
};

} // namespace stopline::app
