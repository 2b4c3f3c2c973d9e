#include "app/batch/script.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

Script parseScript(const Registry& registry, const QString& text, bool inWindow) {
    static const QRegularExpression lineEnd(u"\r\n|\r|\n"_s);
    Script script;
    int number = 0;
    for (const QString& raw : text.mid(text.startsWith(QChar::ByteOrderMark) ? 1 : 0).split(lineEnd)) {
        ++number;
        const QString trimmed = raw.trimmed();
        if (trimmed.isEmpty() || trimmed.startsWith(u'#')) {
            continue;
        }
        if (auto line = parseScriptLine(registry, trimmed, inWindow)) {
            line.value().number = number;
            script.lines << line.value();
        } else {
            script.errors.append({number, line.error().text});
        }
    }
    return script;
}

QString scriptHelp(const Registry& registry) {
    QString text = QStringLiteral(
        "A script has one verb per line. # starts a comment. A line that starts with - may fail.\n"
        "\"within SECONDS\" at the end of a line limits its wait (default 60 s, or --wait).\n"
        "RANKS is all, 3, 0-3,7 or a group. The default is the focus.\n"
        "gdb's b, c, n, next, s, finish, p, bt, r, d, f, l, q and exit work too.\n"
        "Exit codes: 0 success, 1 a verb failed, 2 invalid script, 3 a wait timed out. `quit CODE` exits "
        "with CODE.\n"
        "A job that does not start fails the script, unless its `run` line may fail.\n"
        "Addresses are printed as 0x… and files by their base names, unless --verbose is given.\n\n");
    for (const Registry::Entry& command : registry.commands()) {
        text += u"  %1%2\n"_s.arg(command->helpText(),
                                  command->needsWindow ? u" (only with --session-script)"_s : QString());
    }
    return text;
}

} // namespace stopline::app
