#include "app/dispatch/line_spelling.h"

#include "app/dispatch/gdb_words.h"
#include "gdbmi/source/edit_distance.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QString withoutTabsAndComment(QString text, bool comments) {
    QChar quote;
    for (qsizetype at = 0; at < text.size(); ++at) {
        const QChar c = text[at];
        if (!quote.isNull()) {
            at += c == u'\\' ? 1 : 0;
            quote = c == quote ? QChar() : quote;
        } else if (c == u'"' || c == u'\'') {
            quote = c;
        } else if (c.isSpace()) { // Text from a web page can have no-break spaces.
            text[at] = u' ';
        } else if (comments && c == u'#' && (at == 0 || text[at - 1] == u' ') &&
                   text.mid(at + 1, 1).trimmed().isEmpty()) {
            return text.left(at).trimmed();
        }
    }
    return text;
}

/// gdb's `info` as a verb, or else as a command for the console.
QString infoCommand(const QString& rest) {
    const auto abbreviates = [&rest](const QString& topic, qsizetype least) {
        return rest.size() >= least && topic.startsWith(rest);
    };
    if (abbreviates(u"locals"_s, 2)) {
        return u"locals"_s;
    }
    if (abbreviates(u"threads"_s, 2)) {
        return u"threads"_s;
    }
    if (abbreviates(u"display"_s, 2)) {
        return u"displays"_s;
    }
    if (rest.startsWith(u'b') || abbreviates(u"watchpoints"_s, 3)) {
        return u"breakpoints"_s;
    }
    return u"console info "_s + rest;
}

/// Messages name these commands by their labels in the window.
QString verbOfLabel(const QString& line) {
    static const QHash<QString, QString> verbs{{u"replay run"_s, u"replay"_s},
                                               {u"go to stopline"_s, u"go"_s}};
    return verbs.value(line.simplified().toLower());
}

} // namespace

QString normalizeLine(const Registry& registry, const QString& line) {
    if (QString verb = verbOfLabel(line); !verb.isEmpty()) {
        return verb;
    }
    static const QRegularExpression space(u"\\s"_s, QRegularExpression::UseUnicodePropertiesOption);
    const QString typed = line.left(line.indexOf(space));
    QString verb = typed.section(u'/', 0, 0).toLower();
    QString format = typed.mid(typed.section(u'/', 0, 0).size());
    verb = registry.find(verb) ? verb : expandGdbAbbreviation(verb);
    verb = registry.aliases().value(verb, verb);
    QString rest = line.mid(typed.size()).trimmed();
    if (format.isEmpty() && verb == u"print" && rest.startsWith(u'/')) {
        format = rest.left(rest.indexOf(space));
        rest = rest.mid(format.size()).trimmed();
    }
    if (!format.isEmpty() && (verb == u"display" || verb == u"disassemble")) {
        rest.prepend(format + u' ');
    } else if (!format.isEmpty()) {
        verb = typed.contains(u'/') ? typed.toLower() : verb + format;
    }
    const Registry::Entry command = registry.find(verb);
    const Spelling spelling = command ? command->spelling : Spelling::Plain;
    const qsizetype contains = spelling == Spelling::Condition ? rest.indexOf(u" contains ") : -1;
    if (contains >= 0) {
        rest = withoutTabsAndComment(rest.left(contains), false) + rest.mid(contains);
    } else if (spelling != Spelling::FreeText && spelling != Spelling::KeywordAndText) {
        rest = withoutTabsAndComment(rest, true);
    }
    if (spelling == Spelling::Keywords) {
        rest = rest.toLower();
    } else if (spelling != Spelling::Plain && spelling != Spelling::FreeText) {
        const QString first = rest.left(rest.indexOf(space));
        rest = first.toLower() + u' ' + rest.mid(first.size() + 1);
    } else if (verb.startsWith(u"p/") || verb.startsWith(u"print/") || verb.startsWith(u"x/") ||
               verb == u"x" || verb == u"ptype" || verb.startsWith(u"ptype/")) {
        verb.prepend(u"console ");
    } else if (verb == u"info") {
        return infoCommand(rest);
    }
    return (verb + u' ' + rest).trimmed();
}

QString closestWord(const QString& word, const QStringList& candidates) {
    QString best;
    qsizetype least = word.size() > 5 ? 3 : 2;
    for (const QString& candidate : candidates) {
        const qsizetype distance =
            word.size() > 2 && candidate.startsWith(word)
                ? 0
                : qsizetype(source::editDistance(word.left(40).toStdString(), candidate.toStdString()));
        if (distance < least) {
            least = distance;
            best = candidate;
        }
    }
    return best;
}

} // namespace stopline::app
