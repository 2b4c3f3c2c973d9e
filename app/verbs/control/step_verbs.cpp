// Moving the focus forward by lines, by instructions, or to a location.
#include "app/script/selected_frame.h"
#include "app/script/text.h"
#include "app/verbs/control/rank_waits.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/step_count.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/job/frames/user_frames.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Verb stepKind(const Context& c) {
    const QString how = c.line.words.value(0);
    if (how == u"into") {
        return Verb::StepInto;
    }
    return how == u"out" ? Verb::StepOut : Verb::StepOver;
}

QString whyNotStep(const Context& c) {
    return c.session.control().whyNot(stepKind(c));
}

bool lacksDirection(const ScriptLine& line) {
    return line.words.isEmpty() || line.words.first().toInt() > 0;
}

/// No breakpoint, signal or pause has ended the last step of a rank.
bool stepWasComplete(const Context& c) {
    return std::ranges::all_of(c.tracker().moved(), [&c](RankId rank) {
        return c.session.ranks().brief(rank).why == StopWhy::Step;
    });
}

Task<> repeatStep(Context& c, int count, std::function<void()> step) {
    for (int done = 0; done < count && (done == 0 || stepWasComplete(c)); ++done) {
        co_await resumeAndArrive(c, step, u"the step was over"_s);
    }
    co_return Unit{};
}

void reportReturnedValues(Context& c) {
    QVector<RankAnswer> answers;
    for (const RankId rank : c.tracker().moved()) {
        if (const QString value = c.session.inspector().returnedValue(rank); !value.isEmpty()) {
            answers.append({rank, u"returned "_s + value});
            c.reply.list(u"returned") << QJsonObject{{u"rank"_s, toJson(rank)}, {u"value"_s, value}};
        }
    }
    if (c.options().interactive) { // the output of scripts is released
        c.reply.text << answerLines(groupAnswers(answers));
    }
}

Task<> stepVerb(Context& c) {
    const Verb kind = stepKind(c);
    const bool counted = lacksDirection(c.line);
    const bool inFrame = c.line.words.value(0) == u"frame";
    if (!counted && !inFrame && kind == Verb::StepOver && c.line.words.first() != u"over") {
        co_return failure(u"step over, into or out, not `%1`"_s.arg(c.line.words.first()));
    }
    const QStringList countWords = c.line.words.mid(counted ? 0 : 1);
    const int count = co_await readStepCount(countWords);
    if (!inFrame) {
        c.session.inspector().selectFrame(c.session.ranks().shownRank(), std::nullopt);
    }
    const auto step = [&c, kind] {
        if (kind == Verb::StepInto) {
            c.session.control().stepInto();
        } else if (kind == Verb::StepOut) {
            c.session.control().stepOut();
        } else {
            c.session.control().stepOver();
        }
    };
    co_await repeatStep(c, count, step);
    if (kind == Verb::StepOut) {
        reportReturnedValues(c);
    }
    co_return Unit{};
}

Task<> stepInstructionVerb(Context& c) {
    const int count = co_await readStepCount(c.line.words);
    const Verb kind = c.line.name == u"stepi" ? Verb::StepInto : Verb::StepOver;
    const auto step = [&c, kind] { c.session.control().stepInstruction(kind); };
    co_await repeatStep(c, count, step);
    // The selected frame may be a caller, but the next instruction is the innermost frame's.
    co_await printConsole(c, u"frame apply level 0 -q x/i $pc"_s, QString());
    co_return Unit{};
}

Task<> runToVerb(Context& c) {
    const auto run = [&c] {
        const QString& place = c.line.words.first();
        c.session.control().runTo(place.section(u':', 0, -2), place.section(u':', -1).toInt());
    };
    return resumeAndArrive(c, run, u"coming to "_s + c.line.rest);
}

/// The stacks of the focused ranks that are stopped, from the program's innermost frame outwards.
Task<std::map<RankId, QVector<mi::Frame>>> askProgramStacks(Context& c) {
    const QVector<ThreadStack> stacks = co_await askStacks(c, QString(), Threads::Selected);
    std::map<RankId, QVector<mi::Frame>> result;
    for (const ThreadStack& stack : stacks) {
        if (const mi::Frame* user = innermostUserFrame(stack.frames)) {
            result[stack.rank] = stack.frames.mid(user - stack.frames.constData());
        }
    }
    co_return result;
}

/// A temporary breakpoint and a step out, of which the first ends the move.
Task<> advanceVerb(Context& c) {
    const auto stacks = co_await askProgramStacks(c);
    const bool outermost =
        std::ranges::any_of(stacks, [](const auto& one) { return one.second.size() == 1; });
    BreakpointSpec spec;
    spec.location = c.line.rest;
    spec.temporary = true;
    spec.ranks = focusRanks(c.session);
    const LastMessage refusal(c);
    const int id = addBreakpointHere(c.session, spec);
    if (id == 0) {
        co_return failure(refusal.text());
    }
    const auto removal = qScopeGuard([&c, id] { c.session.breakpoints().remove(id); });
    co_await c.until([&] { return c.session.breakpoints().settled(id); });
    for (const UserBreakpoint& breakpoint : c.session.breakpoints().list()) {
        if (breakpoint.id == id && (breakpoint.pending || !breakpoint.refused.isEmpty())) {
            co_return failure(u"there is no code at %1; name a line or a function"_s.arg(c.line.rest));
        }
    }
    const auto run = [&c, outermost] {
        outermost ? c.session.control().continueRun() : c.session.control().stepOut();
    };
    co_await resumeAndArrive(c, run, u"coming to "_s + c.line.rest);
    co_return Unit{};
}

/// Addresses decide, because the test of a loop often follows its body in the code.
bool isStillInLoop(const QVector<mi::Frame>& start, const QVector<mi::Frame>& now) {
    if (now.size() != start.size()) {
        return false;
    }
    const mi::Frame& from = start.first();
    const mi::Frame& at = now.first();
    return at.function == from.function &&
           (at.interpreted ? at.line <= from.line : at.address <= from.address);
}

Task<> leaveLoop(Context& c) {
    const auto start = co_await askProgramStacks(c);
    const Focus focus = c.session.ranks().focus();
    const RankId shown = c.session.ranks().shownRank();
    const auto restore = [&c, focus, shown] {
        c.session.ranks().setFocus(focus);
        c.session.ranks().setShownRank(shown);
    };
    const auto restoration = qScopeGuard(restore);
    const auto step = [&c] {
        c.session.inspector().selectFrame(c.session.ranks().shownRank(), std::nullopt);
        c.session.control().stepOver();
    };
    for (int steps = 1;; ++steps) {
        co_await repeatStep(c, 1, step);
        if (!stepWasComplete(c)) {
            co_return Unit{};
        }
        const auto now = co_await askProgramStacks(c);
        QVector<RankId> looping;
        for (const auto& [rank, frames] : now) {
            if (start.contains(rank) && isStillInLoop(start.at(rank), frames)) {
                looping << rank;
            }
        }
        if (looping.isEmpty()) {
            co_return Unit{};
        }
        c.session.ranks().setFocus(Focus::of(looping));
        c.progress(u"%1 steps through the loop; `until LINE` runs at full speed"_s.arg(steps));
    }
}

Task<> untilVerb(Context& c) {
    return c.line.words.isEmpty() ? leaveLoop(c) : advanceVerb(c);
}

} // namespace

void addStepVerbs(Registry& registry) {
    registry.add({.usage = u"step [over|into|out|frame] [N]",
                  .help = u"one source line, or N; `frame` goes over the line of the selected frame; waits",
                  .example = u"step into",
                  .unlikeGdb = {u"`step` goes over calls. `s` and `step into` enter them.", lacksDirection},
                  .aliases = {{u"n", u"over"}, {u"next", u"over"}, {u"s", u"into"}, {u"finish", u"out"}},
                  .arguments = {arg::optional(arg::Word, u"over|into|out|frame"), arg::optional(arg::Word)},
                  .spelling = Spelling::Keywords,
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .whyNot = whyNotStep,
                  .handler = stepVerb});
    registry.add({.usage = u"stepi [N]",
                  .help = u"one machine instruction, or N; from inside a library, back to the program; waits",
                  .example = u"stepi 4",
                  .aliases = {{u"si"}},
                  .arguments = {arg::optional(arg::Word)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .whyNot = whyNotVerb<Verb::StepInto>,
                  .handler = stepInstructionVerb});
    registry.add({.usage = u"nexti [N]",
                  .help = u"as `stepi`, but a call is one instruction",
                  .example = u"nexti",
                  .aliases = {{u"ni"}},
                  .arguments = {arg::optional(arg::Word)},
                  .waits = true,
                  .repeatable = alwaysRepeatable,
                  .whyNot = whyNotVerb<Verb::StepOver>,
                  .handler = stepInstructionVerb});
    registry.add({.usage = u"runto FILE:LINE",
                  .help = u"run to a line; waits",
                  .example = u"runto solver.c:80",
                  .arguments = {arg::required(arg::FileLine)},
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::RunTo>,
                  .handler = runToVerb});
    registry.add({.usage = u"advance LOCATION",
                  .help = u"run to a line or function, or until the current function returns; waits",
                  .example = u"advance 95",
                  .arguments = {arg::words(arg::Location)},
                  .waits = true,
                  .whyNot = whyNotVerb<Verb::RunTo>,
                  .handler = advanceVerb});
    registry.add(
        {.usage = u"until [LOCATION]",
         .help = u"as `next`, but at the end of a loop finish the loop; with a location, as `advance`",
         .example = u"until",
         .arguments = {arg::anyWords(arg::Location)},
         .waits = true,
         .repeatable = alwaysRepeatable,
         .whyNot = whyNotVerb<Verb::StepOver>,
         .handler = untilVerb});
}

} // namespace stopline::app
