#include "app/dispatch/script_line.h"

#include "app/dispatch/gdb_words.h"
#include "app/dispatch/line_spelling.h"
#include "app/dispatch/pasted_ranks.h"
#include "app/script/quantities.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

/// Removes "within SECONDS" from the end of `rest`. Returns what is wrong with the time, or an empty string.
QString takeWithin(ScriptLine& line) {
    const qsizetype at = line.rest.lastIndexOf(QLatin1StringView("within "));
    if (at < 0 || (at > 0 && !line.rest.at(at - 1).isSpace())) {
        return {};
    }
    const QString number = line.rest.mid(at + 7).trimmed();
    const auto time = readDuration(QString(number).remove(u'"'), BareNumber::IsSeconds);
    const Spelling spelling = line.command->spelling;
    const bool endsInText = spelling == Spelling::FreeText || spelling == Spelling::KeywordAndText ||
                            (spelling == Spelling::Condition && line.rest.contains(u" contains "));
    // A quote that opens before the keyword makes it a part of the quoted text.
    const bool isQuoted = line.rest.left(at).count(u'"') % 2 != 0 && number.contains(u'"');
    // Free text keeps an ending such as `within 10 min`. There the time must be one word, or be quoted.
    const bool hasSeveralWords = splitWords(number).size() > 1;
    if (isQuoted || (hasSeveralWords && (!time || endsInText))) {
        return {}; // The words belong to the verb.
    }
    if (!time || time.value() > std::chrono::days(1)) {
        return u"`within` needs a number of seconds, or a time of at most a day, not "_s +
               refusedText(number, time);
    }
    line.within = time.value();
    line.rest = line.rest.left(at).trimmed();
    return {};
}

} // namespace

QStringList splitWords(const QString& text) {
    QStringList words;
    QString word;
    bool inWord = false;
    bool quoted = false;
    for (const QChar c : text) {
        if (c == u'"') {
            quoted = !quoted;
            inWord = true;
        } else if (c.isSpace() && !quoted) {
            if (inWord) {
                words << word;
            }
            word.clear();
            inWord = false;
        } else {
            word += c;
            inWord = true;
        }
    }
    if (inWord) {
        words << word;
    }
    return words;
}

Result<ScriptLine> parseScriptLine(const Registry& registry, const QString& text, bool inWindow,
                                   VerbHelp help) {
    ScriptLine line;
    line.text = text.trimmed();
    if (line.text.startsWith(u'-')) {
        line.mayFail = true;
        line.text = line.text.mid(1).trimmed();
    }
    const QString normal = normalizeLine(registry, line.text);
    line.name = normal.section(u' ', 0, 0);
    line.command = registry.find(line.name);
    if (!line.command) {
        if (const QString advice = adviceForGdbCommand(line.name); !advice.isEmpty()) {
            return failure(u"gdb's `%1` is not a verb. %2."_s.arg(line.name, advice));
        }
        const QString meant = closestWord(line.name, registry.names() + registry.aliases().keys());
        const QString helpCommand = help == VerbHelp::HelpVerb ? u"help"_s : u"stopline --batch --help"_s;
        return Error{ErrorCode::UnknownVerb,
                     u"`%1` is not a verb; `%2` lists them"_s.arg(line.name, helpCommand) +
                         (meant.isEmpty() ? QString() : u". Did you mean `%1`?"_s.arg(meant))};
    }
    if (line.command->needsWindow && !inWindow) {
        return failure(u"`%1` needs the window: use --session-script instead of --batch"_s.arg(line.name));
    }
    line.rest = normal.mid(line.name.size()).trimmed();
    if (const QString wrong = line.command->waits ? takeWithin(line) : QString(); !wrong.isEmpty()) {
        return failure(wrong);
    }
    line.rest = withPlainRankLists(line.command->arguments, line.rest);
    line.words = splitWords(line.rest);
    if (!line.command->acceptsCount(line.words.size())) {
        return Error{ErrorCode::WrongUsage, line.command->wrongCountText(line.words)};
    }
    return line;
}

ScriptLine makeScriptLine(const Registry::Entry& command, const QString& rest) {
    ScriptLine line;
    line.command = command;
    line.name = command->name();
    line.text = QString(line.name + u' ' + rest).trimmed();
    line.rest = rest;
    line.words = splitWords(rest);
    return line;
}

QString takeRankSuffix(QString& text, const QString& otherwise) {
    static const QRegularExpression suffix(u"\\srank\\s+([A-Za-z_]\\w*|[0-9][0-9:,./\\-]*)\\s*$"_s);
    const auto match = suffix.match(text);
    QString ranks = match.hasMatch() ? match.captured(1) : otherwise;
    text = text.left(match.capturedStart()).trimmed();
    return ranks;
}

} // namespace stopline::app
