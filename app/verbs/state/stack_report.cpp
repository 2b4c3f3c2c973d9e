#include "app/verbs/state/stack_report.h"

#include "app/verbs/json_values.h"
#include "app/verbs/state/rank_questions.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/symbols/function_label.h"

#include <QFileInfo>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QVector<mi::Frame> shownFrames(const Context& c, QVector<mi::Frame> frames) {
    if (!c.options().verbose) {
        frames.removeIf(LibraryFrames(frames));
    }
    return frames;
}

/// Numbered as `frame` counts.
QString numberedFrameText(const Context& c, const mi::Frame& frame, qsizetype number) {
    const bool verbose = c.options().verbose;
    return (verbose ? QString() : u"#%1 "_s.arg(number)) + stackFrameText(frame, verbose);
}

/// Prints the answers of each part, equal ones merged. It fails if no rank had a stack.
Status printParts(Context& c, const std::map<qsizetype, QVector<RankAnswer>>& parts,
                  const QVector<RankAnswer>& problems) {
    for (const auto& [number, answers] : parts) {
        c.reply.text << answerLines(groupAnswers(answers));
    }
    const QStringList lines = answerLines(groupAnswers(problems));
    if (parts.empty()) {
        return failure(lines.isEmpty() ? u"there is no such thread or frame"_s : lines.join(u'\n'));
    }
    c.reply.text << lines;
    return Unit{};
}

QJsonObject appendVariable(const Context& c, QString& text, const mi::Variable& variable) {
    text += u"\n    %1 = %2"_s.arg(variable.name, c.tidy(variable.value));
    QJsonObject object{{u"name"_s, variable.name}, {u"type"_s, variable.type}, {u"value"_s, variable.value}};
    if (!variable.doubt.isEmpty()) {
        text += u"\n        "_s + variable.doubt;
        object[u"doubt"] = variable.doubt;
    }
    return object;
}

} // namespace

QString stackFrameText(const mi::Frame& frame, bool verbose) {
    QString text =
        verbose ? u"#%1 0x%2 "_s.arg(FrameId(frame).number()).arg(frame.address, 0, 16) : QString();
    text += replay::functionLabel(frame.function);
    if (frame.line > 0) {
        const QString file =
            verbose && !frame.fullName.isEmpty() ? frame.fullName : QFileInfo(frame.file).fileName();
        text += u" %1:%2"_s.arg(file, QString::number(frame.line));
    }
    return text;
}

Task<> printFullStacks(Context& c, QString ranks) {
    const QVector<ThreadStack> stacks = co_await askStacks(c, ranks, Threads::Selected);
    std::map<qsizetype, QVector<RankAnswer>> byFrame;
    QVector<RankAnswer> problems;
    for (const ThreadStack& stack : stacks) {
        if (stack.frames.isEmpty()) {
            problems.append({stack.rank, stack.problem, true});
            c.reply.list(u"ranks") << QJsonObject{{u"rank"_s, toJson(stack.rank)},
                                                  {u"error"_s, stack.problem}};
            continue;
        }
        QJsonArray frames;
        for (const mi::Frame& frame : shownFrames(c, stack.frames)) {
            const Result<QVector<mi::Variable>> answer =
                co_await c.tryAsk(c.session.inspector().variables(stack.rank, frame));
            QString text = numberedFrameText(c, frame, frames.size());
            QJsonArray variables;
            if (!answer) {
                text += u"\n    <%1>"_s.arg(answer.error().text);
            }
            for (const mi::Variable& one : answer ? answer.value() : QVector<mi::Variable>()) {
                variables << appendVariable(c, text, one);
            }
            byFrame[frames.size()].append({stack.rank, text});
            QJsonObject object = toJson(frame, isLibraryFrame(frame));
            object.insert(u"variables", variables);
            frames << object;
        }
        c.reply.list(u"ranks") << QJsonObject{{u"rank"_s, toJson(stack.rank)}, {u"frames"_s, frames}};
    }
    co_return printParts(c, byFrame, problems);
}

Task<> printThreadStacks(Context& c, QString ranks, QVector<int> threads) {
    const QVector<ThreadStack> stacks = co_await askStacks(c, ranks, Threads::All);
    std::map<qsizetype, QVector<RankAnswer>> byThread;
    QVector<RankAnswer> problems;
    for (const ThreadStack& stack : stacks) {
        if (stack.thread == 0) {
            problems.append({stack.rank, stack.problem, true});
        } else if (threads.isEmpty() || threads.contains(stack.thread)) {
            const QVector<mi::Frame> frames = shownFrames(c, stack.frames);
            QString text = u"thread %1"_s.arg(stack.thread);
            if (frames.isEmpty()) {
                text += u": "_s + (stack.problem.isEmpty() ? u"only library code"_s : stack.problem);
            }
            for (qsizetype number = 0; number < frames.size(); ++number) {
                text += u"\n  "_s + numberedFrameText(c, frames[number], number);
            }
            byThread[stack.thread].append({stack.rank, text});
            c.reply.list(u"threads") << QJsonObject{{u"rank"_s, toJson(stack.rank)},
                                                    {u"thread"_s, stack.thread},
                                                    {u"frames"_s, toJson(stack.frames)}};
        }
    }
    co_return printParts(c, byThread, problems);
}

} // namespace stopline::app
