// Selecting threads and frames.
#include "app/verbs/json_values.h"
#include "app/verbs/rank_questions.h"
#include "app/verbs/verbs.h"
#include "replay/job/user_frames.h"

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

Task<> threadVerb(Context& c) {
    QString number = c.line.rest;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(number));
    if (number.toInt() < 1) {
        co_return failure(u"needs a thread number; `threads` lists them"_s);
    }
    for (const RankId rank : ranks) {
        co_await c.ask<Unit>(
            [&](const auto& done) { c.session.threads().selectThread(rank, number.toInt(), done); });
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
        const qsizetype index = distance + (fromInnermost ? 0 : std::ranges::count_if(stack.frames, isInner));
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
                  .arguments = {arg::optional(arg::Ranks)},
                  .waits = true,
                  .handler = threadsVerb});
    registry.add({.usage = u"thread N [rank RANKS]",
                  .help = u"select the thread to inspect and step",
                  .arguments = {arg::required(arg::Word), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = threadVerb});
    registry.add({.usage = u"frame [N]",
                  .help = u"select a frame; 0 is the program's innermost one",
                  .aliases = {{u"f"}},
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .handler = frameVerb});
    registry.add({.usage = u"up [N]",
                  .help = u"select the calling frame",
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .handler = upVerb});
    registry.add({.usage = u"down [N]",
                  .help = u"select the called frame",
                  .arguments = {arg::optional(arg::Integer)},
                  .waits = true,
                  .handler = downVerb});
}

} // namespace stopline::app
