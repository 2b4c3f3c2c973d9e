#include "app/dispatch/script_text.h"

#include <QRegularExpression>
#include <QStringConverter>

namespace stopline::app {

using namespace Qt::StringLiterals;

QString decodeScript(const QByteArray& bytes) {
    return QStringDecoder(QStringConverter::encodingForData(bytes).value_or(QStringConverter::Utf8))(bytes);
}

Script parseScript(const Registry& registry, const QString& text, bool inWindow, VerbHelp help) {
    static const QRegularExpression lineEnd(u"\r\n|\r|\n"_s);
    static const QRegularExpression blockEnd(uR"(^end(\s+#.*)?$)"_s,
                                             QRegularExpression::CaseInsensitiveOption);
    Script script;
    std::shared_ptr<QVector<ScriptLine>> block;
    int number = 0;
    for (const QString& raw : text.mid(text.startsWith(QChar::ByteOrderMark) ? 1 : 0).split(lineEnd)) {
        ++number;
        const QString trimmed = raw.trimmed();
        if (trimmed.isEmpty() || trimmed.startsWith(u'#')) {
            continue;
        }
        if (block && trimmed.contains(blockEnd)) {
            block.reset();
            continue;
        }
        Result<ScriptLine> line = parseScriptLine(registry, trimmed, inWindow, help);
        if (!line) {
            script.errors.append({number, line.error().text, line.error().code});
            continue;
        }
        line.value().number = number;
        if (block) {
            *block << line.value();
            continue;
        }
        if (line.value().command->takesBlock) {
            line.value().block = block = std::make_shared<QVector<ScriptLine>>();
        }
        script.lines << line.value();
    }
    if (block) {
        const ScriptLine& first = script.lines.last();
        script.errors.append({first.number, u"`%1` needs a last line `end`"_s.arg(first.name)});
        script.inBlock = true;
    }
    return script;
}

} // namespace stopline::app
