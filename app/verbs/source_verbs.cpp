// Reading and finding source files.
#include "app/dispatch/window_link.h"
#include "app/script/selected_frame.h"
#include "app/verbs/json_values.h"
#include "app/verbs/source_library.h"
#include "app/verbs/verbs.h"

#include <QFileInfo>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Task<> listVerb(Context& c) {
    auto& sources = c.dispatcher.state<SourceLibrary>();
    SourceLocation location = selectedLocation(c.session);
    QString name = c.line.words.value(0);
    const int number = name.section(u':', -1).toInt();
    if (number > 0) {
        name.truncate(std::max<qsizetype>(0, name.lastIndexOf(u':')));
    }
    if (name.contains(u'.') && QFileInfo(name).isFile()) {
        location = {QFileInfo(name).absoluteFilePath(), 1, {}, {}};
    } else if (!name.isEmpty() || !location.known()) {
        const QString pattern = name.isEmpty() ? u"main"_s : name.section(u'/', -1);
        const QVector<SourceLocation> found = co_await sources.search(c, pattern);
        location = found.first();
    }
    location.line = number > 0 ? number : location.line;
    const auto lines = sources.excerpt(location, 5);
    if (lines.isEmpty()) {
        co_return failure(u"cannot read line %1 of %2; if the sources have moved, use `sourcemap OLD NEW`"_s
                              .arg(location.line)
                              .arg(location.file));
    }
    c.reply.set(u"file", location.file);
    for (const SourceLibrary::Line& line : lines) {
        c.print(line.numbered());
        c.reply.list(u"lines") << QJsonObject{
            {u"line"_s, line.number}, {u"text"_s, line.text}, {u"current"_s, line.current}};
    }
    co_return Unit{};
}

Task<> sourcesVerb(Context& c) {
    const auto found = co_await c.dispatcher.state<SourceLibrary>().search(c, c.line.words.value(0));
    QJsonArray& files = c.reply.list(u"files");
    QJsonArray& functions = c.reply.list(u"functions");
    for (const SourceLocation& entry : found) {
        if (!entry.known()) {
            c.print(entry.file.section(u'/', -1));
            files << entry.file;
        } else if (!c.line.words.isEmpty()) {
            c.print(entry.function + u' ' + lineText(entry));
            functions << toJson(entry);
        }
    }
    co_return Unit{};
}

Task<> sourceMapVerb(Context& c) {
    const QFileInfo directory(c.line.words.at(1));
    if (!directory.isDir()) {
        co_return failure(u"%1 is not a directory"_s.arg(c.line.words.at(1)));
    }
    c.dispatcher.state<SourceLibrary>().map(c.line.words.at(0), directory.absoluteFilePath());
    if (WindowLink* window = c.options().window) {
        window->mapSources(c.line.words.at(0), directory.absoluteFilePath());
    }
    co_return Unit{};
}

} // namespace

void addSourceVerbs(Registry& registry) {
    registry.add({.usage = u"list [LINE|FILE:LINE|FUNCTION]",
                  .help = u"print source lines, by default around the selected frame",
                  .aliases = {{u"l"}},
                  .arguments = {arg::optional(arg::Location)},
                  .waits = true,
                  .handler = listVerb});
    registry.add({.usage = u"sources [PATTERN]",
                  .help = u"list the program's files, or its files and functions that match",
                  .arguments = {arg::optional(arg::Location)},
                  .waits = true,
                  .handler = sourcesVerb});
    registry.add({.usage = u"sourcemap OLD NEW",
                  .help = u"find sources that were compiled below directory OLD below NEW",
                  .arguments = {arg::required(arg::File), arg::required(arg::File)},
                  .handler = sourceMapVerb});
}

} // namespace stopline::app
