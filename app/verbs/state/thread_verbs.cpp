// Selecting threads and frames.
#include "app/dispatch/argument_errors.h"
#include "app/dispatch/line_spelling.h"
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/state/stack_report.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/job/frames/user_frames.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> threadsVerb(Context& c) {
    const QVector<ThreadStack> stacks = co_await askStacks(c, c.line.rest, Threads::All);
    QJsonArray& list = c.reply.list(u"threads");
    for (const ThreadStack& stack : stacks) {
        const bool selected = stack.thread == c.session.ranks().rank(stack.rank).thread;
        const QString number =
            stack.thread == 0 ? QString() : u"%1 %2 "_s.arg(QChar(selected ? u'*' : u' ')).arg(stack.thread);
        c.print(stack.rank, number + threadPlaceText(stack));
        QJsonObject object{{u"rank"_s, toJson(stack.rank)},
                           {u"thread"_s, stack.thread},
                           {u"selected"_s, selected},
                           {u"frames"_s, toJson(stack.frames)}};
        if (!stack.problem.isEmpty()) {
            object.insert(u"error", stack.problem);
        }
        list << object;
    }
    co_return Unit{};
}

/// Only commands that read: the session could neither follow a resume nor repeat an assignment.
Task<> applyToThreads(Context& c) {
    static const QRegularExpression kApply(
        uR"(^apply +(all|\d+(?:-\d+)?(?: +\d+(?:-\d+)?)*) +([A-Za-z].*))"_s);
    static const QRegularExpression kReads(
        uR"(^(bt|backtrace|where|info|i|p|print|printf|x|whatis|ptype)\b)"_s);
    QString text = c.line.rest;
    const QString ranks = takeRankSuffix(text);
    const QRegularExpressionMatch match = kApply.match(text);
    const QString list = match.captured(1).simplified().replace(u' ', u',');
    const QString command = match.captured(2);
    const std::optional<QVector<int>> threads = list == u"all" ? QVector<int>() : parseRankSet(list);
    if (!match.hasMatch() || !threads) {
        const QString first = splitWords(text).value(1);
        const bool namesThreads = !match.hasMatch() && (first == u"all" || parseRankSet(first));
        co_return namesThreads && !first.isEmpty()
            ? missingArgument(c.line, u"COMMAND")
            : wrongArgument(c.line, u"all|N…", u"`all` or numbers of threads",
                            match.hasMatch() ? match.captured(1) : first);
    }
    if (command == u"where" || normalizeLine(c.dispatcher.registry(), command) == u"stack") {
        co_await printThreadStacks(c, ranks, *threads);
    } else if (command.contains(kReads) && !selectedLanguage(c.session).assigns(command)) {
        co_await printConsole(c, u"thread "_s + text, ranks);
    } else {
        co_return failure(
            u"only bt, info, print, printf, x, whatis and ptype can be applied, without assignments; "
            "select a thread with `thread N` for other verbs"_s);
    }
    co_return Unit{};
}

Task<> threadVerb(Context& c) {
    if (c.line.words.isEmpty()) {
        co_await threadsVerb(c);
        co_return Unit{};
    }
    if (c.line.words.first() == u"apply") {
        co_await applyToThreads(c);
        co_return Unit{};
    }
    QString number = c.line.rest;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(number));
    if (number.toInt() < 1) {
        co_return failure(u"needs a thread number; `threads` lists them"_s);
    }
    for (const RankId rank : ranks) {
        co_await c.ask(c.session.threads().selectThread(rank, number.toInt()));
    }
    co_return Unit{};
}

/// Selects the program's frame `distance` above the selected one, or above the innermost one.
Task<> moveFrame(Context& c, qsizetype distance, bool fromInnermost) {
    const QVector<ThreadStack> stacks = co_await askStacks(c, QString(), Threads::Selected);
    InspectorApi& inspector = c.session.inspector();
    QJsonArray& list = c.reply.list(u"ranks");
    QVector<RankAnswer> answers;
    for (ThreadStack stack : stacks) {
        stack.frames.removeIf(LibraryFrames(stack.frames));
        const int level = FrameId(inspector.selectedFrame(stack.rank).value_or(mi::Frame{})).number();
        const auto isInner = [level](const mi::Frame& frame) { return FrameId(frame).number() < level; };
        const qsizetype start = fromInnermost ? 0 : std::ranges::count_if(stack.frames, isInner);
        qsizetype index = start + distance;
        // As in gdb, `up 99` goes as far as it can. In a script it has been released as an error.
        const qsizetype nearest = std::max<qsizetype>(0, std::min(index, stack.frames.size() - 1));
        if (c.options().interactive && !fromInnermost && nearest != start) {
            index = nearest;
        }
        if (index < 0 || index >= stack.frames.size()) {
            answers.append(
                {stack.rank, stack.problem.isEmpty() ? u"there is no such frame"_s : stack.problem, true});
            list << QJsonObject{{u"rank"_s, toJson(stack.rank)}, {u"error"_s, answers.last().text}};
            continue;
        }
        stack.frames.remove(0, index);
        inspector.selectFrame(stack.rank, stack.frames.first());
        answers.append({stack.rank, u"#%1 %2"_s.arg(index).arg(threadPlaceText(stack))});
        list << QJsonObject{{u"rank"_s, toJson(stack.rank)},
                            {u"number"_s, qint64(index)},
                            {u"frame"_s, toJson(stack.frames.first(), false)}};
    }
    const QStringList lines = answerLines(groupAnswers(answers));
    if (std::ranges::all_of(answers, &RankAnswer::failed)) {
        co_return failure(lines.join(u'\n'));
    }
    c.reply.text << lines;
    co_return Unit{};
}

Task<> frameVerb(Context& c) {
    return moveFrame(c, c.line.words.value(0).toInt(), !c.line.words.isEmpty());
}

Task<> upVerb(Context& c) {
    return moveFrame(c, c.line.words.value(0, u"1"_s).toInt(), false);
}

Task<> downVerb(Context& c) {
    return moveFrame(c, -qsizetype(c.line.words.value(0, u"1"_s).toInt()), false);
}

} // namespace

void addThreadVerbs(Registry& registry) {
    registry.add({.usage = u"threads [RANKS]",
                  .help = u"list the threads; * marks the selected one",
                  .example = u"threads 0",
                  .arguments = {arg::optional(arg::Ranks)},
                  .waits = true,
                  .handler = threadsVerb});
    registry.add({.usage = u"thread [N [rank RANKS]]\n  thread apply all|N… COMMAND [rank RANKS]",
                  .help = u"select the thread to inspect and step, or list them; `apply` runs a command that "
                          u"reads in several threads",
                  .example = u"thread apply all bt",
                  .arguments = {arg::anyWords(arg::Word), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = threadVerb});
    registry.add({.usage = u"frame [N]",
                  .help = u"select a frame; 0 is the program's innermost one",
                  .example = u"frame 2",
                  .aliases = {{u"f"}},
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .handler = frameVerb});
    registry.add({.usage = u"up [N]",
                  .help = u"select the calling frame",
                  .example = u"up",
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .handler = upVerb});
    registry.add({.usage = u"down [N]",
                  .help = u"select the called frame",
                  .example = u"down 2",
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .handler = downVerb});
}

} // namespace stopline::app
