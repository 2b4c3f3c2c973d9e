#include "gdbmi/gdb/user_expressions.h"

#include "gdbmi/gdb/resume_gate.h"

#include <QPointer>
#include <QRegularExpression>

namespace stopline::mi {

namespace {

/// Only the helper can tell whether a text that matches `doubtful` assigns.
Result<QString> withoutHelper(const QString& text, const QRegularExpression& doubtful) {
    if (!text.contains(doubtful)) {
        return text;
    }
    return Error{ErrorCode::Unavailable,
                 QStringLiteral("%1 may change the program, and a gdb without Python cannot tell. Leave out "
                                "keyword arguments, and compare with ==, != or .ne.")
                     .arg(text)};
}

void askToRewrite(GdbSession& gdb, Scope scope, const char* helper, const QStringList& arguments,
                  const QRegularExpression& doubtful, const GdbSession::Handler<QString>& handler) {
    const QPointer gate(&gdb.resumeGate());
    gate->hold();
    callHelper(gdb, scope, helper, QJsonArray::fromStringList(arguments),
               [=](const Result<QJsonValue>& found) {
                   if (found) {
                       handler(found.value().toString());
                   } else {
                       const ErrorCode code = found.error().code;
                       const bool isUnasked =
                           gate && (code == ErrorCode::Unavailable || code == ErrorCode::NotStopped);
                       handler(isUnasked ? withoutHelper(arguments.last(), doubtful) : found.error());
                   }
                   if (gate) {
                       gate->release();
                   }
               });
}

} // namespace

void rewriteText(GdbSession& gdb, Scope scope, const char* helper, const QStringList& arguments,
                 const GdbSession::Handler<QString>& handler) {
    static const QRegularExpression keyword(QStringLiteral(R"([(,]\s*\w+\s*=(?!=))"));
    askToRewrite(gdb, scope, helper, arguments, keyword, handler);
}

void insertWithCondition(GdbSession& gdb, const QString& location, const QString& condition,
                         const GdbSession::Handler<Breakpoint>& handler) {
    const auto insert = [=, &gdb](const Result<QString>& text) {
        text ? gdb.insertBreakpoint(location, text.value(), false, handler) : handler(text.error());
    };
    if (condition.isEmpty() || condition.startsWith(u"$_stopline_")) {
        insert(condition);
        return;
    }
    static const QRegularExpression assignment(
        QStringLiteral(R"(\+\+|--|<<=|>>=|(?:[=!<>]=|'=')(*SKIP)(*FAIL)|=)"));
    askToRewrite(gdb, {}, "rewriting.prepare", {location, condition}, assignment, insert);
}

bool takesExpression(const QString& command) {
    static const QRegularExpression evaluates(
        QStringLiteral(R"(^\s*(p|print|printf|output|x|call|set|whatis|ptype|thread)\b)"));
    return command.contains(evaluates);
}

void qualifyCommand(GdbSession& gdb, Scope scope, const QString& command,
                    const GdbSession::Handler<QString>& handler) {
    if (takesExpression(command)) {
        rewriteText(gdb, scope, "commands.qualified", {command}, handler);
    } else {
        handler(command);
    }
}

} // namespace stopline::mi
