#include "app/remote/answer_pager.h"

#include <QList>

namespace stopline::app {

using namespace Qt::StringLiterals;

QByteArray utf8Prefix(QByteArrayView text, qsizetype most) {
    const auto continuesCharacter = [](char byte) { return (byte & 0xc0) == 0x80; };
    qsizetype size = std::min(text.size(), most);
    while (size > 0 && size < text.size() && continuesCharacter(text[size])) {
        --size;
    }
    return text.first(size).toByteArray();
}

QString AnswerPager::take(const QString& lines) {
    if (m_wanted == 0) {
        return lines + u'\n';
    }
    QByteArray shown;
    for (const QByteArray& line : lines.toUtf8().split('\n')) {
        ++m_lines;
        QByteArrayView rest(line);
        do {
            const QByteArray piece = utf8Prefix(rest, kPageBytes - 1) + '\n';
            rest = rest.sliced(piece.size() - 1);
            if (m_used + piece.size() > kPageBytes) {
                ++m_page;
                m_used = 0;
            }
            m_used += piece.size();
            if (m_page == m_wanted) {
                shown += piece;
            }
        } while (!rest.isEmpty());
    }
    return QString::fromUtf8(shown);
}

QString AnswerPager::totalText() const {
    if (lacksPage()) {
        return u"There is no page %1; the last one is %2."_s.arg(m_wanted).arg(m_page);
    }
    return u"Page %1 of %2; the answer has %3 lines."_s.arg(m_wanted).arg(m_page).arg(m_lines);
}

} // namespace stopline::app
