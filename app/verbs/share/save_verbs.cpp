// Bookmarks, and saving the run.
#include "app/script/good_run.h"
#include "app/verbs/json_values.h"
#include "app/verbs/operations.h"
#include "app/verbs/verbs.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/model/describe/words.h"

#include <QDir>
#include <QFileInfo>
#include <QScopeGuard>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> bookmarkVerb(Context& c) {
    const QString name = c.line.words.first();
    const QString note = c.line.words.mid(1).join(u' ');
    if (name.isEmpty()) {
        co_return failure(u"a bookmark needs a name"_s);
    }
    co_await c.ask(c.session.saving().addBookmark(name, note));
    c.print(u"Bookmark %1 at %2"_s.arg(name, c.session.saving().bookmarks().back().where));
    co_return Unit{};
}

Task<> bookmarksVerb(Context& c) {
    QJsonArray& list = c.reply.list(u"bookmarks");
    for (const UserBookmark& one : c.session.saving().bookmarks()) {
        const EventIndex event = one.targets.at(std::size_t(one.shown.value())).place.event;
        c.print(
            printable(u"%1  [%2] event %3  %4  %5"_s.arg(one.name, rankText(one.shown),
                                                         QString::number(event.value()), one.where, one.note))
                .trimmed());
        list << QJsonObject{{u"name"_s, one.name},
                            {u"note"_s, one.note},
                            {u"rank"_s, toJson(one.shown)},
                            {u"event"_s, toJson(event)},
                            {u"where"_s, one.where}};
    }
    if (list.isEmpty()) {
        c.print(u"no bookmarks"_s);
    }
    co_return Unit{};
}

QString whyNoSuchBookmark(const Context& c) {
    const QString name = c.line.words.value(0);
    return std::ranges::count(c.session.saving().bookmarks(), name, &UserBookmark::name) != 0 ||
                   std::ranges::count(c.session.saving().savedChain(), name, &UserBookmark::name) != 0
               ? QString()
               : u"there is no bookmark %1; `bookmarks` lists them"_s.arg(name);
}

Task<> goToBookmarkVerb(Context& c) {
    return performMove(c, [&c] { c.session.saving().goToBookmark(c.line.words.first()); });
}

Task<> deleteBookmarkVerb(Context& c) {
    c.session.saving().removeBookmark(c.line.words.first());
    co_return Unit{};
}

Task<> saveRun(Context& c, SavingApi::Request request) {
    auto stop = qScopeGuard([&c] { c.session.saving().cancelSave(); });
    request.progress = [&c](const QString& text) { c.progress(text); };
    request.hasFailed = !whyRunIsNotGood(c.session).isEmpty();
    const Error late = timeout(u"the run is not saved, because that takes longer; add `within SECONDS`"_s);
    const Result<QString> result = co_await c.resultOf(c.session.saving().save(request), late);
    stop.dismiss();
    const QString text = co_await result;
    c.print(text);
    c.reply.set(u"file", request.file);
    co_return Unit{};
}

Task<> saveVerb(Context& c) {
    SavingApi::Request request;
    request.file = c.line.words.first();
    request.chain = c.session.origin().chain().links;
    if (const QString ranks = c.line.words.value(1); ranks.isEmpty()) {
        request.data = SavingApi::Data::IfSmall;
    } else if (ranks == u"none") {
        request.imaged.emplace();
    } else {
        request.imaged = co_await readJobRanks(c.session, ranks);
    }
    co_return co_await saveRun(c, request);
}

Task<> keepGoodVerb(Context& c) {
    SavingApi::Request request;
    request.file = c.line.words.value(0, goodRunPath(c.session.job().launch()));
    request.imaged.emplace();
    request.data = SavingApi::Data::Needed;
    if (c.line.words.isEmpty()) {
        QDir().mkpath(QFileInfo(request.file).path());
    }
    if (const QString flaw = whyRunIsNotGood(c.session);
        !flaw.isEmpty() && QFileInfo(request.file).isFile()) {
        const Result<QString> kept = keepFormerGoodRun(request.file);
        const QString former = co_await kept;
        c.warn(u"%1 It replaces the good run, which stays as %2."_s.arg(flaw, former));
    }
    co_await saveRun(c, request);
    compare::Options options = c.session.comparison().options();
    options.reference = request.file;
    c.session.comparison().setOptions(options);
    c.print(u"It is now the good run for `diff` and `explain`."_s);
    co_return Unit{};
}

} // namespace

void addSaveVerbs(Registry& registry) {
    registry.add({.usage = u"bookmark NAME [NOTE]",
                  .help = u"name the present places of all ranks, with a note",
                  .example = u"bookmark spoiled the halo is wrong from here on",
                  .arguments = {arg::words(arg::Word)},
                  .spelling = Spelling::FreeText,
                  .whyNot = [](const Context& c) { return c.session.saving().whyNoBookmark(); },
                  .handler = bookmarkVerb});
    registry.add({.usage = u"bookmarks",
                  .help = u"list the bookmarks with their notes",
                  .example = u"bookmarks",
                  .handler = bookmarksVerb});
    registry.add({.usage = u"goto-bookmark NAME",
                  .help = u"bring all ranks to a bookmark; waits",
                  .example = u"goto-bookmark spoiled",
                  .arguments = {arg::required(arg::Word)},
                  .waits = true,
                  .whyNot = whyNoSuchBookmark,
                  .handler = goToBookmarkVerb});
    registry.add({.usage = u"delete-bookmark NAME",
                  .help = u"forget a bookmark",
                  .example = u"delete-bookmark spoiled",
                  .arguments = {arg::required(arg::Word)},
                  .whyNot = whyNoSuchBookmark,
                  .handler = deleteBookmarkVerb});
    registry.add(
        {.usage = u"save FILE [RANKS|none]",
         .help = u"write the run as a recording, with its output, its bookmarks, the program and images "
                 u"of these ranks (default: up to 8); waits",
         .example = u"bookmark spoiled\nsave bug.stopline",
         .unlikeGdb = {u"`save` writes the run. The prompt restores a program's breakpoints in its next "
                       u"session."},
         .arguments = {arg::required(arg::File), arg::optional(arg::Ranks)},
         .waits = true,
         .whyNot = [](const Context& c) { return c.session.saving().whyNotSave(); },
         .handler = saveVerb});
    registry.add(
        {.usage = u"keep-good [FILE]",
         .help = u"save the run with its messages and its program, and compare later runs with it; waits",
         .example = u"keep-good",
         .arguments = {arg::optional(arg::File)},
         .waits = true,
         .whyNot = [](const Context& c) { return c.session.saving().whyNotSave(); },
         .handler = keepGoodVerb});
}

} // namespace stopline::app
