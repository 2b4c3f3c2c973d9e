// Text to and from gdb and the program.
#include "app/verbs/json_values.h"
#include "app/verbs/state/race_check.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/words.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> consoleVerb(Context& c) {
    return printConsole(c, c.line.rest, {});
}

/// A verb that is gdb's command of the same name.
Task<> forwardVerb(Context& c) {
    QString command = c.line.name + u' ' + c.line.rest;
    const QString ranks = takeRankSuffix(command);
    return printConsole(c, command, ranks);
}

Task<> gdbVerb(Context& c) {
    const RankId rank = co_await readRank(c.session, c.line.words.first());
    const Result<QString> answer = co_await c.resultOf(
        c.session.inspector().gdbCommand(rank, c.line.rest.section(u' ', 1).trimmed()), std::nullopt);
    if (!answer) {
        co_return failure(answer.error().text);
    }
    c.reply.set(u"answer", answer.value());
    for (const QString& line : answer.value().split(u'\n', Qt::SkipEmptyParts)) {
        c.print(rank, c.tidy(line));
    }
    co_return Unit{};
}

Task<> outputVerb(Context& c) {
    const bool launcher = c.line.rest == u"launcher";
    QVector<RankId> ranks{RankId(-1)};
    if (!launcher) {
        ranks = co_await readRanks(c.session, c.line.rest);
    }
    QJsonArray& list = c.reply.list(u"output");
    for (const RankId rank : std::as_const(ranks)) {
        QString text = QString::fromUtf8(c.session.job().output(rank));
        list << QJsonObject{{u"rank"_s, toJson(rank)}, {u"text"_s, text}};
        text.chop(text.endsWith(u'\n') ? 1 : 0);
        const QString tag = u"[%1] "_s.arg(launcher ? c.line.rest : rankText(rank));
        for (const QString& line : text.isEmpty() ? QStringList() : text.split(u'\n')) {
            c.print(tag + line);
        }
    }
    co_return Unit{};
}

Task<> inputVerb(Context& c) {
    c.session.job().writeInput(c.line.rest.toUtf8() + '\n');
    co_return Unit{};
}

Task<> endInputVerb(Context& c) {
    if (jobIsGone(c.session)) {
        co_return Error{ErrorCode::NotNow, u"there is no job"_s};
    }
    c.session.job().writeInput({});
    co_return Unit{};
}

} // namespace

void addConsoleVerbs(Registry& registry) {
    registry.add({.usage = u"console COMMAND",
                  .help = u"run a gdb command on the focused ranks and merge equal answers",
                  .example = u"console info frame",
                  .arguments = {arg::words(arg::Expression)},
                  .spelling = Spelling::FreeText,
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = consoleVerb});
    registry.add({.usage = u"whatis EXPRESSION [rank RANKS]",
                  .help = u"print the type of an expression; `ptype` also prints its members",
                  .example = u"whatis grid.cells",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = forwardVerb});
    registry.add({.usage = u"printf \"FORMAT\", EXPRESSION… [rank RANKS]",
                  .help = u"print values with a format of C on the focused ranks, and merge equal answers",
                  .example = u"printf \"step %d: %.3e\\n\", step, residual",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = forwardVerb});
    registry.add({.usage = u"disassemble [/MODIFIERS] [FUNCTION|START,END] [rank RANKS]",
                  .help = u"print machine code, by default of the selected frame's function",
                  .example = u"disassemble /s solve",
                  .arguments = {arg::anyWords(arg::Location), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = forwardVerb});
    registry.add({.usage = u"gdb RANK COMMAND",
                  .help = u"a command for the rank's gdb",
                  .example = u"gdb 0 info sharedlibrary",
                  .arguments = {arg::required(arg::Ranks), arg::words(arg::Expression)},
                  .spelling = Spelling::KeywordAndText,
                  .waits = true,
                  .prepare = checkForRaces,
                  .handler = gdbVerb});
    registry.add({.usage = u"output [RANKS]",
                  .help = u"print the ranks' output; `launcher` prints mpirun's own",
                  .example = u"output 0",
                  .arguments = {arg::optional(arg::Ranks, u"launcher")},
                  .handler = outputVerb});
    registry.add({.usage = u"input TEXT",
                  .help = u"a line for the job's standard input",
                  .example = u"input 100",
                  .arguments = {arg::anyWords(arg::Word)},
                  .spelling = Spelling::FreeText,
                  .handler = inputVerb});
    registry.add({.usage = u"end-input",
                  .help = u"close the job's standard input, as Ctrl+D does in a plain run",
                  .example = u"end-input",
                  .handler = endInputVerb});
}

} // namespace stopline::app
