#include "app/source/stop_values.h"

#include "app/widgets/short_numbers.h"
#include "gdbmi/base/tasks/task_group.h"
#include "gdbmi/source/source_file.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Anything else could call a function, or depend on an index that has changed.
bool isPlainVariable(const QString& name) {
    static const QRegularExpression variable(uR"(^\w+([.%]\w+)*$)"_s);
    return name.contains(variable);
}

/// The line declares the name in a block that has ended, so at the stop it means another variable or none.
bool hasLeftScope(const QStringList& source, int line, int current, const QString& name) {
    const QRegularExpression declaration(
        uR"((?:^|[(;{])\s*(?!else\b)[\w:]+(?:<.*>)?[\s*&]+(?:[^;]*[\s*&,])?%1\b)"_s.arg(
            name.section(u'.', 0, 0)));
    if (!source.value(line - 1).contains(declaration)) {
        return false;
    }
    int depth = 0;
    for (int number = line; number < current; ++number) {
        for (const QChar one : source.value(number - 1)) {
            depth += int(one == u'{') - int(one == u'}');
            if (depth < 0) {
                return true;
            }
        }
    }
    return source.value(line - 1).contains(u'{') && depth == 0;
}

/// Only numbers are compared, since gdb and the replay word other values differently.
bool isOtherNumber(const QString& shown, const QString& now) {
    bool isShownNumber = false;
    bool isNowNumber = false;
    const QString before = withShortNumbers(shown);
    const QString after = withShortNumbers(now);
    const bool differ = before.toDouble(&isShownNumber) != after.toDouble(&isNowNumber);
    return isShownNumber && isNowNumber && differ && before != after;
}

/// Null where the line itself names the moment, as the head of a loop does.
std::map<QString, NotedValue*> lastShownValues(const CallQuestion& question, CallNotes& notes) {
    const mi::Frame& frame = question.frames.last();
    const bool isFortran = source::isFortranFile(frame.file.toStdString());
    const QStringList lines = question.source.split(u'\n');
    std::map<QString, NotedValue*> last;
    for (auto& [line, note] : notes.lines) {
        for (NotedValue& value : note.values) {
            if (line > frame.line || !isPlainVariable(value.name)) {
                continue;
            }
            const bool isDated = note.iterations != 0 || !note.moment.isEmpty();
            const bool isGone = !isFortran && hasLeftScope(lines, line, frame.line, value.name);
            if (value.role != NotedValue::Role::Operand) {
                last[isFortran ? value.name.toLower() : value.name] = isDated || isGone ? nullptr : &value;
            }
        }
    }
    return last;
}

/// Empty if gdb has none.
Task<QString> valueAtStop(Uses<InspectorApi> session, const CallQuestion& question, QString name) {
    const Result<EvaluatedValue> now =
        co_await attempt(session.inspector().evaluate(question.rank, question.frames.last(), name));
    co_return now ? textWithDoubt(now.value()) : QString();
}

Task<> updateCounters(Uses<InspectorApi> session, const CallQuestion& question, LineNote& head) {
    QVector<NotedValue> current;
    for (const NotedValue& value : std::as_const(head.values)) {
        if (value.role != NotedValue::Role::Assigned) {
            current << value;
        } else if (isPlainVariable(value.name)) {
            const QString now = co_await valueAtStop(session, question, value.name);
            if (now == value.text) {
                current << value;
            } else if (!now.isEmpty()) {
                current << NotedValue{value.name, now, NotedValue::Role::Operand};
            }
        }
    }
    head.values = current;
    co_return Unit{};
}

} // namespace

Task<> addValuesOfStop(Uses<InspectorApi> session, CallQuestion question, CallNotes& notes) {
    if (question.frames.last().interpreted) { // no call can bind a name of its caller
        co_return Unit{};
    }
    const auto head = notes.lines.find(question.frames.last().line);
    if (head != notes.lines.end() && head->second.iterations != 0 && head->second.moment.isEmpty()) {
        co_await updateCounters(session, question, head->second);
    }
    const std::map<QString, NotedValue*> last = lastShownValues(question, notes);
    for (const auto& one : last) {
        if (NotedValue* value = one.second) {
            const QString now = co_await valueAtStop(session, question, value->name);
            value->now = isOtherNumber(value->text, now) ? now : QString();
        }
    }
    co_return Unit{};
}

} // namespace stopline::app
