#include "app/dispatch/command.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

QStringList Argument::choiceList() const {
    return choices.toString().split(u'|', Qt::SkipEmptyParts);
}

QString Argument::whyWrong(const QString& text) const {
    bool ok = true;
    QString usual;
    if (kind == ArgumentKind::Keyword) {
        QStringList allowed = choiceList();
        ok = allowed.contains(text);
        const QString last = allowed.takeLast();
        usual = (allowed.isEmpty() ? last : allowed.join(u", "_s) + u" or "_s + last) + u", not `%1`"_s;
    } else if (kind == ArgumentKind::Integer) {
        text.toInt(&ok);
        usual = u"needs a number"_s;
    } else if (kind == ArgumentKind::FileLine) {
        const qsizetype colon = text.lastIndexOf(u':');
        text.mid(colon + 1).toInt(&ok);
        ok = ok && colon > 0;
        usual = u"needs FILE:LINE"_s;
    }
    return ok ? QString() : (complaint.isEmpty() ? usual : complaint.toString()).replace(u"%1"_s, text);
}

Argument arg::required(ArgumentKind kind, QStringView choices, QStringView complaint) {
    return {.kind = kind, .choices = choices, .complaint = complaint};
}

Argument arg::optional(ArgumentKind kind, QStringView choices, QStringView complaint) {
    return {.kind = kind, .choices = choices, .complaint = complaint, .optional = true};
}

Argument arg::words(ArgumentKind kind, QStringView choices, int mostWords) {
    return {.kind = kind, .choices = choices, .repeats = true, .mostWords = mostWords};
}

Argument arg::anyWords(ArgumentKind kind) {
    return {.kind = kind, .optional = true, .repeats = true};
}

Argument arg::clause(QStringView keyword, ArgumentKind kind, QStringView choices) {
    return {.kind = kind, .choices = choices, .keyword = keyword, .optional = true};
}

QString Command::name() const {
    return usage.left(usage.indexOf(u' ')).toString();
}

bool Command::acceptsCount(qsizetype words) const {
    qsizetype least = 0;
    qsizetype most = 0;
    for (const Argument& argument : arguments) {
        if (argument.mostWords > 0 && words > argument.mostWords) {
            return false;
        }
        least += argument.optional ? 0 : 1;
        const qsizetype wordsOfOne = argument.keyword.isEmpty() ? 1 : 2;
        most += argument.repeats ? words : wordsOfOne;
    }
    return least <= words && words <= most;
}

QString Command::wrongCountText(const QStringList& words) const {
    for (qsizetype count = words.size(); count-- > 0;) {
        if (acceptsCount(count)) {
            return u"`%1` is not expected here; usage: %2"_s.arg(words.mid(count).join(u' '), usage);
        }
    }
    static const QRegularExpression kOptional(uR"(\[(?:[^][]|(?R))*\])"_s);
    const QStringList required = usage.toString().remove(kOptional).split(u' ', Qt::SkipEmptyParts).mid(1);
    return u"%1 is missing; usage: %2"_s.arg(required.value(words.size(), u"an argument"_s), usage);
}

QString Command::whyWrong(const QStringList& words) const {
    qsizetype index = 0;
    for (const Argument& argument : arguments) {
        if (index == words.size() || argument.repeats || !argument.keyword.isEmpty()) {
            break;
        }
        if (QString why = argument.whyWrong(words[index++]); !why.isEmpty()) {
            return why;
        }
    }
    return {};
}

QString Command::helpText() const {
    return u"%1\n        %2"_s.arg(usage, help);
}

QStringList Command::reference() const {
    const QString indent(8, u' ');
    QStringList lines{helpText() + (needsWindow ? u" (only with --session-script)"_s : QString())};
    QStringList spellings;
    for (const Alias& alias : aliases) {
        spellings << (alias.arguments.isEmpty() ? alias.name.toString()
                                                : u"%1 (%2 %3)"_s.arg(alias.name, name(), alias.arguments));
    }
    if (!spellings.isEmpty()) {
        lines << indent + u"Also spelt: "_s + spellings.join(u", "_s);
    }
    if (!unlikeGdb.text.isEmpty()) {
        lines << indent + u"Unlike in gdb, "_s + unlikeGdb.text.toString();
    }
    if (!example.isEmpty()) {
        const QString label = indent + u"Example: "_s;
        lines << label + example.toString().replace(u'\n', u'\n' + QString(label.size(), u' '));
    }
    return lines;
}

} // namespace stopline::app
