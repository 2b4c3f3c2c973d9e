// Verbs about the script itself.
#include "app/dispatch/context.h"
#include "app/dispatch/line_spelling.h"
#include "app/script/quantities.h"
#include "app/verbs/verb_overview.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> sleepVerb(Context& c) {
    const QString text = c.line.words.join(u' ');
    const auto time = readDuration(text, BareNumber::IsSeconds);
    if (!time || time.value() > std::chrono::hours(1)) {
        co_return failure(u"needs a number of seconds from 0 to 3600, not "_s + refusedText(text, time));
    }
    co_await c.sleep(time.value());
    co_return Unit{};
}

Task<> echoVerb(Context& c) {
    c.print(c.line.rest);
    co_return Unit{};
}

Task<> helpVerb(Context& c) {
    constexpr qsizetype kPerLine = 6;
    const Registry& registry = c.dispatcher.registry();
    const bool listsAll = c.line.rest == u"all";
    if (!c.line.rest.isEmpty() && !listsAll) {
        const Registry::Entry command =
            registry.find(normalizeLine(registry, c.line.rest).section(u' ', 0, 0));
        if (!command) {
            co_return failure(u"there is no such verb; `help all` lists them"_s);
        }
        if (command->name() == u"console" && c.line.rest != u"console") {
            c.print(u"`%1` is gdb's command, which `console help %1` explains. It runs through:"_s.arg(
                c.line.rest));
        }
        c.reply.text << command->reference();
        c.reply.set(u"example", command->example.toString());
        c.reply.set(u"usage", command->usage.toString());
        c.reply.set(u"help", command->help.toString());
        co_return Unit{};
    }
    const QStringList names = registry.names();
    if (listsAll) {
        for (qsizetype first = 0; first < names.size(); first += kPerLine) {
            QString line;
            for (const QString& name : names.mid(first, kPerLine)) {
                line += name.leftJustified(12) + u' ';
            }
            c.print(line.trimmed());
        }
    } else {
        c.reply.text << verbOverview();
        c.print(u"`help all` lists all %1 verbs."_s.arg(names.size()));
    }
    c.print(u"`help VERB` explains a verb. gdb's b, c, n, s, finish, p, bt, info, x and q work too."_s);
    c.reply.set(u"verbs", QJsonArray::fromStringList(names));
    co_return Unit{};
}

Task<> quitVerb(Context& c) {
    c.reply.exitCode = c.line.words.value(0).toInt();
    co_return Unit{};
}

} // namespace

void addScriptVerbs(Registry& registry) {
    registry.add({.usage = u"sleep SECONDS",
                  .help = u"let the job run that long",
                  .example = u"sleep 2.5",
                  .arguments = {arg::words(arg::Word)},
                  .handler = sleepVerb});
    registry.add({.usage = u"echo TEXT",
                  .help = u"print the text",
                  .example = u"echo after the first step",
                  .arguments = {arg::anyWords(arg::Word)},
                  .spelling = Spelling::FreeText,
                  .handler = echoVerb});
    registry.add({.usage = u"help [VERB|all]",
                  .help = u"list the main verbs or all of them, or explain one",
                  .example = u"help break",
                  .aliases = {{u"h"}},
                  .arguments = {arg::optional(arg::Verb)},
                  .handler = helpVerb});
    registry.add({.usage = u"quit [CODE]",
                  .help = u"kill the job and exit with CODE (0)",
                  .example = u"quit 1",
                  .aliases = {{u"q"}, {u"exit"}},
                  .arguments = {arg::optional(arg::Integer)},
                  .handler = quitVerb});
}

} // namespace stopline::app
