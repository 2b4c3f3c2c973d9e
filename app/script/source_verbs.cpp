#include "app/script/source_verbs.h"

#include "app/script/batch.h"
#include "app/script/selected_frame.h"
#include "replay/inspect/source_index.h"
#include "replay/session/session_parts.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QStandardPaths>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

QString programPath(const LaunchSpec& launch) {
    const QDir base(launch.workingDirectory);
    const QStringList words =
        launch.command.isEmpty() ? QStringList{launch.program} + launch.arguments : launch.command.mid(1);
    for (const QString& word : words) {
        const QFileInfo file(base.filePath(word));
        if (file.isFile() &&
            (word.endsWith(u".py") || (file.isExecutable() && !file.fileName().startsWith(u"python")))) {
            return file.canonicalFilePath();
        }
    }
    return QStandardPaths::findExecutable(launch.program);
}

std::optional<Status> SourceVerbs::perform(const VerbContext& context) {
    const ScriptLine& line = context.line;
    if (line.name == u"list") {
        return list(context);
    }
    if (line.name == u"sourcemap") {
        const QFileInfo directory(line.words.at(1));
        if (!directory.isDir()) {
            return VerbContext::failure(u"%1 is not a directory"_s.arg(line.words.at(1)));
        }
        m_finder.map(line.words.at(0), directory.absoluteFilePath());
        context.session.parts().origin.setSourceFinder(std::bind_front(&SourceFinder::find, m_finder));
        if (context.window != nullptr) {
            context.window->mapSources(line.words.at(0), directory.absoluteFilePath());
        }
        return Unit{};
    }
    if (line.name != u"sources") {
        return std::nullopt;
    }
    const auto found = search(context, line.words.value(0));
    if (!found) {
        return found.error();
    }
    for (const SourceLocation& entry : found.value()) {
        if (!entry.known()) {
            context.out << entry.file.section(u'/', -1);
        } else if (!line.words.isEmpty()) {
            context.out << entry.function + u' ' + lineText(entry);
        }
    }
    return Unit{};
}

Result<QVector<SourceLocation>> SourceVerbs::search(const VerbContext& context, const QString& pattern) {
    if (m_index.isEmpty() || m_indexedLaunch != context.session.launches()) {
        SourceIndex index(context.session.parts(), programPath(context.session.launch()));
        if (!context.waitFor([&index] { return index.done(); })) {
            return VerbContext::timeout();
        }
        m_index = index.entries();
        m_indexedLaunch = context.session.launches();
    }
    const QVector<SourceLocation> found = matchSources(m_index, pattern);
    if (found.isEmpty()) {
        return VerbContext::failure(m_index.isEmpty()
                                        ? u"the program has no debug information; compile it with -g"_s
                                        : u"no file or function matches "_s + pattern);
    }
    return found;
}

Status SourceVerbs::list(const VerbContext& context) {
    SourceLocation location = selectedLocation(context.session);
    QString name = context.line.words.value(0);
    const int line = name.section(u':', -1).toInt();
    if (line > 0) {
        name.truncate(std::max<qsizetype>(0, name.lastIndexOf(u':')));
    }
    if (name.contains(u'.') && QFileInfo(name).isFile()) {
        location = {QFileInfo(name).absoluteFilePath(), 1, {}, {}};
    } else if (!name.isEmpty() || !location.known()) {
        const auto found = search(context, name.isEmpty() ? u"main"_s : name.section(u'/', -1));
        if (!found) {
            return found.error();
        }
        location = found.value().first();
    }
    location.line = line > 0 ? line : location.line;
    const QStringList lines = excerpt(context.session, location, 5);
    if (lines.isEmpty()) {
        return VerbContext::failure(
            u"cannot read line %1 of %2; if the sources have moved, use `sourcemap OLD NEW`"_s
                .arg(location.line)
                .arg(location.file));
    }
    context.out << lines;
    return Unit{};
}

QStringList SourceVerbs::excerpt(const Session& session, const SourceLocation& location, int around) {
    m_finder.setSearchDirectories({QDir(session.launch().workingDirectory).absolutePath(),
                                   QFileInfo(programPath(session.launch())).path()});
    QFile file(m_finder.find(location.file));
    if (file.fileName().isEmpty() || !file.open(QIODevice::ReadOnly | QIODevice::Text)) {
        return {};
    }
    const SourceLocation here = selectedLocation(session);
    QStringList lines;
    for (int number = 1; number - around <= location.line && !file.atEnd(); ++number) {
        const QString text = QString::fromUtf8(file.readLine()).remove(u'\n');
        if (number + around >= location.line) {
            const QChar mark = number == here.line && sameSourceFile(here.file, location.file) ? u'>' : u' ';
            lines << u"%1%2  %3"_s.arg(mark).arg(number, 4).arg(text);
        }
    }
    return lines;
}

} // namespace stopline::app
