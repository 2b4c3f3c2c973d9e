#include "app/window/guide_index.h"

#include <QTextBlock>
#include <QTextDocument>

#include <array>

namespace stopline::app {

void GuideIndex::addPage(const QUrl& page, const QString& title, const QString& markdown) {
    // The rendered text has no markup to match, and has the positions of the view's document.
    QTextDocument document;
    document.setLayoutEnabled(false);
    document.setMarkdown(markdown);
    for (QTextBlock block = document.begin(); block.isValid(); block = block.next()) {
        const bool isHeading = block.blockFormat().headingLevel() > 0;
        if (isHeading || block == document.begin()) {
            m_sections.emplace_back().start = {page, title, isHeading ? block.text() : title,
                                               block.position()};
        }
        m_sections.last().text += block.text() + u' ';
    }
}

QList<GuideMatch> GuideIndex::find(const QString& query) const {
    const QString phrase = query.simplified();
    const QStringList words = phrase.split(u' ');
    const auto hasAllWords = [&words](const QString& text) {
        return std::ranges::all_of(
            words, [&text](const QString& word) { return text.contains(word, Qt::CaseInsensitive); });
    };
    std::array<QList<GuideMatch>, 3> byQuality;
    for (const Section& section : m_sections) {
        if (phrase.isEmpty() || !hasAllWords(section.text)) {
            continue;
        }
        const qsizetype ofPhrase = section.text.indexOf(phrase, 0, Qt::CaseInsensitive);
        GuideMatch match = section.start;
        match.position +=
            int(ofPhrase >= 0 ? ofPhrase : section.text.indexOf(words.first(), 0, Qt::CaseInsensitive));
        if (hasAllWords(match.heading)) {
            byQuality[0] << match;
        } else if (ofPhrase >= 0) {
            byQuality[1] << match;
        } else {
            byQuality[2] << match;
        }
    }
    return byQuality[0] + byQuality[1] + byQuality[2];
}

} // namespace stopline::app
