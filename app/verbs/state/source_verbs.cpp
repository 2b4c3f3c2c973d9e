// Reading and finding source files.
#include "app/dispatch/window_link.h"
#include "app/script/program_path.h"
#include "app/script/selected_frame.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/source_library.h"
#include "app/verbs/verbs.h"
#include "replay/model/symbols/function_label.h"

#include <QFileInfo>
#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The lines that `list` has printed last.
struct Listing {
    explicit Listing(const Dispatcher& /*dispatcher*/) {}
    QString file;
    int first = 0;
    int last = 0;
};

constexpr int kListedAround = 5;

Task<SourceLocation> findListed(Context& c, QString name) {
    auto& sources = c.dispatcher.state<SourceLibrary>();
    SourceLocation location = selectedLocation(c.session);
    const int number = name.section(u':', -1).toInt();
    if (number > 0) {
        name.truncate(std::max<qsizetype>(0, name.lastIndexOf(u':')));
    }
    const QString script = location.known() ? location.file : programPath(c.session.job().launch());
    if (script.endsWith(u".py") && (name.isEmpty() ? !location.known() : !QFileInfo(name).isFile())) {
        const QFileInfo beside(name.isEmpty() ? script : QString(QFileInfo(script).path() + u'/' + name));
        name = beside.isFile() ? beside.filePath() : name;
    }
    static const QRegularExpression kInFile(uR"(^(?:.*/)?([^:/]+\.\w+):([^:].*))"_s);
    if (name.contains(u'.') && QFileInfo(name).isFile()) {
        location = {QFileInfo(name).absoluteFilePath(), 1, {}, {}};
    } else if (const QRegularExpressionMatch parts = kInFile.match(name); parts.hasMatch()) {
        QVector<SourceLocation> found = co_await sources.search(c, parts.captured(2));
        found.removeIf(
            [&parts](const SourceLocation& one) { return one.file.section(u'/', -1) != parts.captured(1); });
        if (found.isEmpty()) {
            co_return failure(u"%1 has no function %2"_s.arg(parts.captured(1), parts.captured(2)));
        }
        location = found.first();
    } else if (!name.isEmpty() || !location.known()) {
        const QString pattern = name.isEmpty() ? u"main"_s : name.section(u'/', -1);
        const QVector<SourceLocation> found = co_await sources.search(c, pattern);
        location = found.first();
    }
    location.line = number > 0 ? number : location.line;
    co_return location;
}

Task<> listVerb(Context& c) {
    static const QRegularExpression kRange(uR"(^([^,(<]*?) *, *(\d{0,8})$)"_s);
    constexpr int kPage = 2 * kListedAround;
    static const QRegularExpression kObject(uR"(^[^\W\d][\w.]*$)"_s);
    if (c.line.rest.contains(kObject) && !QFileInfo(c.line.rest).isFile() &&
        &selectedLanguage(c.session) == &pythonLanguage()) {
        const Result<EvaluatedValue> text = co_await c.tryAsk(
            c.session.inspector().console(c.session.ranks().shownRank(), u"list "_s + c.line.rest));
        if (text) { // otherwise it may be a function of an extension module
            c.reply.text << text.value().text.split(u'\n');
            co_return Unit{};
        }
    }
    auto& previous = c.dispatcher.state<Listing>();
    Listing wanted = previous;
    int named = 0; // the line for an error
    if (const bool forward = c.line.rest == u"+"; forward || c.line.rest == u"-") {
        if (previous.file.isEmpty()) {
            co_return failure(u"nothing has been listed yet; begin with `list` or `list LOCATION`"_s);
        }
        wanted.first = forward ? previous.last + 1 : previous.first - kPage;
        wanted.last = wanted.first + kPage - 1;
    } else {
        const QRegularExpressionMatch range = kRange.match(c.line.rest);
        const QString start = range.hasMatch() ? range.captured(1) : c.line.words.join(u' ');
        const SourceLocation location = co_await findListed(c, start);
        const int end = range.captured(2).toInt();
        named = std::min(location.line, std::numeric_limits<int>::max() / 4);
        wanted.file = location.file;
        if (range.hasMatch()) {
            wanted.first = start.isEmpty() && end > 0 ? end - kPage + 1 : named;
            wanted.last = end > 0 ? end : named + kPage - 1;
        } else {
            wanted.first = named - kListedAround;
            wanted.last = named + kListedAround;
        }
        if (wanted.last < wanted.first) {
            co_return failure(u"the range ends before it begins"_s);
        }
    }
    auto lines = c.dispatcher.state<SourceLibrary>().excerpt({wanted.file, wanted.first, {}, {}},
                                                             wanted.last - wanted.first);
    lines.removeIf([&wanted](const SourceLibrary::Line& line) { return line.number < wanted.first; });
    if (lines.isEmpty()) {
        co_return failure(
            named == 0 ? u"there are no more lines in "_s + QFileInfo(wanted.file).fileName()
                       : u"cannot read line %1 of %2; if the sources have moved, use `sourcemap OLD NEW`"_s
                             .arg(named)
                             .arg(wanted.file));
    }
    previous.file = wanted.file;
    previous.first = lines.first().number;
    previous.last = lines.last().number;
    c.reply.set(u"file", wanted.file);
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
            c.print(replay::functionLabel(entry.function) + u' ' + lineText(entry));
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
    registry.add(
        {.usage = u"list [LINE|FILE:LINE|FUNCTION][,LAST]\n  list +|-",
         .help = u"print source lines, by default around the selected frame; or the next or previous ten",
         .example = u"list solver.c:70,90",
         .aliases = {{u"l"}},
         .arguments = {arg::anyWords(arg::Location)},
         .waits = true,
         .repeatable = alwaysRepeatable,
         .handler = listVerb});
    registry.add({.usage = u"sources [PATTERN]",
                  .help = u"list the program's files, or its files and functions that match",
                  .example = u"sources halo",
                  .arguments = {arg::optional(arg::Location)},
                  .waits = true,
                  .handler = sourcesVerb});
    registry.add({.usage = u"sourcemap OLD NEW",
                  .help = u"find sources that were compiled below directory OLD below NEW",
                  .example = u"sourcemap /build/solver /home/me/solver",
                  .arguments = {arg::required(arg::File), arg::required(arg::File)},
                  .handler = sourceMapVerb});
}

} // namespace stopline::app
