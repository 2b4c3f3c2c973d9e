#include "app/verbs/state/source_library.h"

#include "app/script/program_path.h"
#include "app/script/selected_frame.h"
#include "replay/debugger/session/inspect/source_index.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

SourceLibrary::SourceLibrary(const Dispatcher& dispatcher)
    : m_session(dispatcher.session()), m_finder(dispatcher.options().interactive) {}

void SourceLibrary::map(const QString& from, const QString& to) {
    m_finder.map(from, to);
    m_session.origin().setSourceFinder(std::bind_front(&SourceFinder::find, m_finder));
}

Task<QVector<SourceLocation>> SourceLibrary::search(Context& c, QString pattern) {
    if (m_index.isEmpty() || m_indexedLaunch != m_session.job().launches()) {
        const SourceIndex index(m_session, programPath(m_session.job().launch()));
        c.wakeOn(&index, &SourceIndex::finished);
        co_await c.until([&] { return index.done(); }, noAnswerFromGdb());
        if (!index.problem().isEmpty()) {
            if (index.entries().isEmpty()) {
                co_return failure(index.problem());
            }
            c.session.notices().say(Severity::Warning,
                                    u"Some sources are not listed: %1."_s.arg(index.problem()));
        }
        m_index = index.entries();
        m_indexedLaunch = m_session.job().launches();
    }
    if (m_index.isEmpty() && !selectedLocation(m_session).file.endsWith(u".py") &&
        !programPath(m_session.job().launch()).endsWith(u".py")) {
        co_return failure(u"the program has no debug information; compile it with -g"_s);
    }
    const QVector<SourceLocation> found = matchSources(m_index, pattern);
    if (found.isEmpty()) {
        co_return failure(u"no file or function matches "_s + pattern);
    }
    co_return found;
}

QString SourceLibrary::Line::numbered() const {
    return u"%1%2  %3"_s.arg(QChar(current ? u'>' : u' ')).arg(number, 4).arg(text);
}

QVector<SourceLibrary::Line> SourceLibrary::excerpt(const SourceLocation& location, int around) {
    m_finder.setSearchDirectories({QDir(m_session.job().launch().workingDirectory).absolutePath(),
                                   QFileInfo(programPath(m_session.job().launch())).path()});
    QFile file(m_finder.find(location.file));
    if (file.fileName().isEmpty() || !file.open(QIODevice::ReadOnly | QIODevice::Text)) {
        return {};
    }
    const SourceLocation here = selectedLocation(m_session);
    QVector<Line> lines;
    for (int number = 1; number - around <= location.line && !file.atEnd(); ++number) {
        const QString text = QString::fromUtf8(file.readLine()).remove(u'\n');
        if (number + around >= location.line) {
            lines.append({number, text, number == here.line && sameSourceFile(here.file, location.file)});
        }
    }
    return lines;
}

} // namespace stopline::app
