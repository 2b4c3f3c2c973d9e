#pragma once

#include "gdbmi/launcher/launcher.h"

namespace stopline::agent {

/// The words of a command line as a POSIX shell splits it, by quotes and backslashes.
inline Result<QStringList> splitWords(const QString& text) {
    enum class Quote { None, Single, Double };
    QStringList words;
    QString word;
    bool inWord = false;
    Quote quote = Quote::None;
    for (qsizetype i = 0; i < text.size(); ++i) {
        const QChar c = text.at(i);
        if (quote == Quote::Single) {
            if (c == u'\'') {
                quote = Quote::None;
            } else {
                word += c;
            }
        } else if (c == u'\\' && i + 1 < text.size()) {
            const QChar next = text.at(++i);
            // Between double quotes a backslash protects only what would mean something there.
            if (quote == Quote::Double && next != u'"' && next != u'\\' && next != u'$' && next != u'`') {
                word += c;
            }
            word += next;
            inWord = true;
        } else if (c == u'"') {
            quote = quote == Quote::Double ? Quote::None : Quote::Double;
            inWord = true;
        } else if (c == u'\'' && quote == Quote::None) {
            quote = Quote::Single;
            inWord = true;
        } else if (c.isSpace() && quote == Quote::None) {
            if (inWord) {
                words << word;
                word.clear();
                inWord = false;
            }
        } else {
            word += c;
            inWord = true;
        }
    }
    if (quote != Quote::None) {
        return Error{ErrorCode::BadAnswer, QStringLiteral("A quotation mark is not closed in: %1").arg(text)};
    }
    if (inWord) {
        words << word;
    }
    return words;
}

} // namespace stopline::agent
