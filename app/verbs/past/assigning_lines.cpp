#include "app/verbs/past/assigning_lines.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/source_file.h"
#include "replay/debugger/session/api/search_api.h"
#include "replay/protocol/path_protocol.h"
#include "replay/protocol/wire.h"

#include <QFileInfo>
#include <QRegularExpression>

#include <chrono>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QStringList linesThatAssign(const std::string& path, const QString& name) {
    const std::string text = source::readText(path);
    if (!QString::fromStdString(text).contains(name, Qt::CaseInsensitive)) {
        return {};
    }
    const QRegularExpression assignment(
        uR"((?<![\w.>%])%1 *(\[[^=]*\]|\([^=]*\))? *[-+*/|&^]?=(?![=>]))"_s.arg(
            source::isFortranFile(path) ? name.toLower() : name));
    const source::SourceFile file(text, source::formOf(path, text));
    QStringList lines;
    for (const source::Statement& statement : file.statements()) {
        if (!statement.isDirective() && QString::fromStdString(statement.code()).contains(assignment)) {
            lines << u"%1:%2"_s.arg(QFileInfo(fromNative(path)).fileName()).arg(statement.firstLine());
        }
    }
    return lines;
}

} // namespace

Task<> printAssigningLines(Context& c, RankId rank, QString expression) {
    constexpr qsizetype kMostLines = 6;
    static const QRegularExpression kVariable(uR"(^\s*([A-Za-z_]\w*)\s*(\[.*\]|\(.*\))?\s*$)"_s);
    const QString name = kVariable.match(expression).captured(1);
    if (name.isEmpty()) {
        co_return Unit{};
    }
    const seek::Query query = seek::FilesRequest();
    const seek::Answer answer = co_await c.complete(c.session.searches().askSeeker(rank, query));
    const seek::ProgramFiles files = answer.resultOf<seek::FilesRequest>();
    QStringList lines;
    for (const std::string& path : files.sources) {
        lines << linesThatAssign(path, name);
        co_await c.sleep(std::chrono::milliseconds(0));
    }
    lines.removeDuplicates();
    if (!lines.isEmpty()) {
        const QString more =
            lines.size() > kMostLines ? u" and %1 more lines"_s.arg(lines.size() - kMostLines) : QString();
        c.print(
            u"note: the sources assign to the name `%1` at %2%3; calls and pointers can also write it"_s.arg(
                name, lines.mid(0, kMostLines).join(u", "), more));
    }
    co_return Unit{};
}

} // namespace stopline::app
