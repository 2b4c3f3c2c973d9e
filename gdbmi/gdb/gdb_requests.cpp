#include "gdbmi/gdb/gdb_requests.h"

#include "gdbmi/gdb/gdb_values.h"
#include "gdbmi/gdb/rank_conditions.h"

#include <QJsonDocument>

namespace stopline::mi {

using namespace Qt::StringLiterals;

namespace {

constexpr std::chrono::minutes kSymbolDeadline{3};

QByteArray argument(const QString& text) {
    return ' ' + quoted(text);
}

QByteArray scopeOptions(Scope scope) {
    if (scope.thread <= 0) {
        return {};
    }
    return " --thread " + QByteArray::number(scope.thread) + " --frame " +
           QByteArray::number(std::max(scope.frame, 0));
}

template <typename T, typename Convert>
void ask(GdbSession& gdb, Command command, GdbSession::Handler<T> handler, Convert convert) {
    command.handler = converting(std::move(handler), convert);
    gdb.post(std::move(command));
}

} // namespace

void runConsole(GdbSession& gdb, Scope scope, const QString& command, GdbSession::Handler<QString> handler) {
    ask(gdb,
        {.text = "-interpreter-exec" + scopeOptions(scope) + " console" + argument(command),
         .needsStopped = true,
         .mayCallFunctions = true,
         .captureConsole = true,
         .deadline = kSymbolDeadline},
        std::move(handler), [](const Answer& answer) { return answer.console; });
}

void callHelper(GdbSession& gdb, Scope scope, const char* name, const QJsonArray& arguments,
                GdbSession::Handler<QJsonValue> handler) {
    const QByteArray command = "stopline-call " + QByteArray(name) + ' ' +
                               QJsonDocument(arguments).toJson(QJsonDocument::Compact).toHex();
    runConsole(
        gdb, scope, QString::fromLatin1(command), [then = std::move(handler)](const Result<QString>& output) {
            if (!output) {
                then(output.error().text.startsWith(u"Undefined command")
                         ? Error{ErrorCode::Unavailable, u"This feature needs a gdb with Python support."_s}
                         : output.error());
                return;
            }
            const QString reply = output.value().section(u"\nstopline-reply "_s, -1).section(u'\n', 0, 0);
            const QJsonArray parsed = QJsonDocument::fromJson(reply.toUtf8()).array();
            if (parsed.isEmpty()) {
                then(Error{ErrorCode::BadAnswer, u"gdb gave an unexpected answer: "_s + reply.left(200)});
            } else {
                then(parsed.first());
            }
        });
}

void readMemory(GdbSession& gdb, quint64 address, qsizetype size, GdbSession::Handler<QByteArray> handler) {
    ask(gdb,
        {.text = "-data-read-memory-bytes --language c " + QByteArray::number(address) + ' ' +
                 QByteArray::number(size),
         .kind = Command::Kind::Refresh,
         .needsStopped = true},
        std::move(handler), [address, size](const Answer& answer) -> Result<QByteArray> {
            QByteArray bytes;
            for (const Value& block : answer.record["memory"].children()) {
                bytes += QByteArray::fromHex(QByteArray::fromStdString(block["contents"].text()));
            }
            if (bytes.size() != size) {
                return Error{ErrorCode::GdbError,
                             u"Cannot read %1 bytes at 0x%2."_s.arg(size).arg(address, 0, 16)};
            }
            return bytes;
        });
}

void insertWatchpoint(GdbSession& gdb, std::optional<Scope> scope, const QString& expression,
                      GdbSession::Handler<Breakpoint> handler) {
    if (!scope) {
        gdb.post({.text = "-gdb-set language c"}); // --language does not last: gdb parses again after
                                                   // selecting a frame
    }
    ask(gdb,
        {.text = "-break-watch" + scopeOptions(scope.value_or(Scope{})) + argument(expression),
         .needsStopped = true},
        std::move(handler), [](const Answer& answer) { return toBreakpoint(answer.record["wpt"]); });
    if (!scope) {
        gdb.post({.text = "-gdb-set language auto"});
    }
}

void insertEntryBreakpoint(GdbSession& gdb, const QString& function, const QString& condition,
                           GdbSession::Handler<Breakpoint> handler) {
    if (RankConditions* conditions = condition.isEmpty() ? nullptr : gdb.conditions()) {
        conditions->noteCandidate();
    }
    const QByteArray option = condition.isEmpty() ? QByteArray() : " -c" + argument(condition);
    ask(gdb, {.text = "-break-insert --language c" + option + argument(u'*' + function)}, std::move(handler),
        [](const Answer& answer) { return toBreakpoint(answer.record["bkpt"]); });
}

void loadIndexedProgram(GdbSession& gdb, qint64 pid) {
    gdb.post({.text = "-interpreter-exec console" + argument(u"stopline-program %1"_s.arg(pid)),
              .deadline = kSymbolDeadline});
}

} // namespace stopline::mi
