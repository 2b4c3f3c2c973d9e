// The values of Python frames, in the shapes that gdb gives those of compiled code.
#include "gdbmi/gdb/effect_ban.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A row has a name, a type, a value, a number of parts, and a handle or whether it is an argument.
mi::ValueTree treeOfRow(const QJsonValue& row) {
    return {row[4].toString(), row[0].toString(), row[1].toString(), row[2].toString(), row[3].toInt()};
}

mi::Variable variableOfRow(const QJsonValue& row) {
    return {row[0].toString(), row[1].toString(), row[2].toString(), row[4].toBool(), row[3].toInt() > 0};
}

mi::ValueChange changeOfRow(const QJsonValue& row) {
    const bool reshaped = row[u"reshaped"].toBool();
    return {row[u"handle"].toString(),
            row[u"value"].toString(),
            reshaped ? row[u"type"].toString() : QString(),
            reshaped ? row[u"parts"].toInt() : -1,
            !row[u"gone"].toBool(),
            reshaped};
}

template <typename T>
Language::Handler<QJsonValue> convertingRows(T (*convert)(const QJsonValue&),
                                             const Language::Handler<QVector<T>>& handler) {
    return [convert, handler](const Result<QJsonValue>& rows) {
        QVector<T> converted;
        for (const QJsonValue row : rows ? rows.value().toArray() : QJsonArray()) {
            converted << convert(row);
        }
        handler(rows ? Result<QVector<T>>(converted) : rows.error());
    };
}

Language::Handler<QJsonValue> takingText(const Language::Handler<QString>& handler) {
    return [handler](const Result<QJsonValue>& text) {
        handler(text ? Result<QString>(text.value().toString()) : text.error());
    };
}

/// The expression is a helper's last argument, or the first one of those that it passes on.
QString whyBanned(const QJsonArray& arguments) {
    if (!mi::EffectBan::isActive() || arguments.isEmpty()) {
        return {};
    }
    const QJsonValue last = arguments.last();
    return mi::EffectBan::whyRefusedInPython(last.isArray() ? last[0].toString() : last.toString());
}

class PythonLanguage final : public Language {
  public:
    /// A copy of the rank evaluates each expression, so a call does not change the rank. An = in brackets
    /// belongs to a keyword argument, unless it is part of :=.
    PythonLanguage()
        : Language(
              {.literal = uR"( "(?:\\.|[^"\\])*+" | '(?:\\.|[^'\\])*+' )"_s,
               .skipped =
                   uR"re( (?<group> [(\[{] (?: (?&text) | (?&group) | [^()\[\]{}'":]++ | :(?!=) )*+ [)\]}] )
                        | [=!]= | (?<![<>])[<>]= | \blambda\b.* | \#.* )re"_s,
               .assignment = u"="_s,
               .call = u"(*FAIL)"_s,
               .wholeAssignment = u"(?!.*:=)"_s,
               .operatorWord = uR"( (?:not|and|or|in|is|if|lambda)\b )"_s,
               .path = uR"( (?<![\w.]) (?: [A-Za-z_]\w* (?:\[[-+*\w, '"]+\])* \. )* )"_s,
               .handlePrefix = u"python "_s}) {}

    [[nodiscard]] mi::Scope gdbScope(mi::Scope scope) const override { return {scope.thread, 0}; }

    void locate(FrameContext in, const char* helper, const QJsonArray& arguments,
                const Handler<QJsonValue>& handler) const override {
        callInFrame(in, "python.counterpart", {QLatin1StringView(helper), arguments}, handler);
    }

    void variables(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const override {
        callInFrame(in, "python.variables", {}, convertingRows(variableOfRow, handler));
    }

    /// The globals of the frame's module.
    void modules(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const override {
        callInFrame(in, "python.global_variables", {}, convertingRows(variableOfRow, handler));
    }

    void qualify(FrameContext /*in*/, const QString& expression,
                 const Handler<QString>& handler) const override {
        handler(expression);
    }

    void qualifyChange(FrameContext /*in*/, const QString& expression,
                       const Handler<QString>& handler) const override {
        handler(expression);
    }

    void evaluate(FrameContext in, const QString& expression,
                  const Handler<QString>& handler) const override {
        callInFrame(in, "python.evaluate", {expression}, takingText(handler));
    }

    void assign(FrameContext in, const QString& expression, const Handler<QString>& handler) const override {
        callInFrame(in, "python.assign", {expression}, takingText(handler));
    }

    void open(FrameContext in, const QString& expression,
              const Handler<mi::ValueTree>& handler) const override {
        callInFrame(in, "python.open_value", {expression}, [handler](const Result<QJsonValue>& row) {
            handler(row ? Result<mi::ValueTree>(treeOfRow(row.value())) : row.error());
        });
    }

    void parts(FrameContext in, const QString& handle, int from, int to,
               const Handler<QVector<mi::ValueTree>>& handler) const override {
        mi::callHelper(in.gdb, gdbScope(in.scope), "python.parts", {handle, from, to},
                       convertingRows(treeOfRow, handler));
    }

    void update(FrameContext in, const Handler<QVector<mi::ValueChange>>& handler) const override {
        runsPython(in.gdb) ? mi::callHelper(in.gdb, gdbScope(in.scope), "python.changes", {},
                                            convertingRows(changeOfRow, handler))
                           : handler(QVector<mi::ValueChange>());
    }

    void close(FrameContext in, const QString& handle) const override {
        mi::callHelper(in.gdb, {}, "python.close", {handle}, [](const Result<QJsonValue>&) {});
    }

  private:
    /// The frame becomes the first argument.
    void callInFrame(FrameContext in, const char* helper, QJsonArray arguments,
                     const Handler<QJsonValue>& handler) const {
        if (const QString why = whyBanned(arguments); !why.isEmpty()) {
            QMetaObject::invokeMethod(
                &in.gdb,
                [handler, why] {
                    handler(Error{ErrorCode::Unavailable, why});
                },
                Qt::QueuedConnection);
            return;
        }
        arguments.prepend(in.scope.frame);
        mi::callHelper(in.gdb, gdbScope(in.scope), helper, arguments, handler);
    }
};

} // namespace

const Language& pythonLanguage() {
    static const PythonLanguage language;
    return language;
}

} // namespace stopline::replay
