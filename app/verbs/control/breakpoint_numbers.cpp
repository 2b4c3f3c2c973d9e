#include "app/verbs/control/breakpoint_numbers.h"

#include "app/script/selected_frame.h"
#include "gdbmi/base/tasks/task.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Result<QVector<UserBreakpoint>> readBreakpoints(Uses<BreakpointApi> session, const QStringList& words) {
    if (words.value(0) == u"breakpoints") { // as in gdb's `delete breakpoints 2`
        return readBreakpoints(session, words.mid(1));
    }
    const QVector<UserBreakpoint> all = session.breakpoints().list();
    if (words.isEmpty() || words == QStringList{u"all"_s}) {
        return all;
    }
    QVector<UserBreakpoint> named;
    for (const QString& word : words) {
        const int first = word.section(u'-', 0, 0).toInt();
        const int last = word.contains(u'-') ? word.section(u'-', 1).toInt() : first;
        const qsizetype before = named.size();
        std::ranges::copy_if(all, std::back_inserter(named), [&](const UserBreakpoint& one) {
            return first > 0 && first <= one.id && one.id <= last;
        });
        if (named.size() == before) {
            return failure(u"there is no breakpoint "_s + word);
        }
    }
    return named;
}

Result<UserBreakpoint> readBreakpoint(Uses<BreakpointApi> session, const QString& word) {
    const QVector<UserBreakpoint> all = session.breakpoints().list();
    const auto found = std::ranges::find(all, word.toInt(), &UserBreakpoint::id);
    return found != all.end() ? Result<UserBreakpoint>(*found) : failure(u"there is no breakpoint "_s + word);
}

Result<QVector<UserBreakpoint>> breakpointsAt(Uses<BreakpointApi, RankApi, InspectorApi> session,
                                              const QString& location) {
    const int line = location.section(u':', -1).toInt();
    const QString file =
        location.contains(u':') ? location.section(u':', 0, -2) : selectedLocation(session).file;
    const auto isHere = [&](const QString& path, int number) {
        return line > 0 && number == line && !path.isEmpty() &&
               (path == file || path.endsWith(u'/' + file) || file.endsWith(u'/' + path));
    };
    QVector<UserBreakpoint> found = session.breakpoints().list();
    found.removeIf([&](const UserBreakpoint& one) {
        return (one.kind != BreakpointKind::Line && one.kind != BreakpointKind::Log) ||
               (one.location != location && !isHere(one.file, one.line) &&
                !isHere(one.location.section(u':', 0, -2), one.location.section(u':', -1).toInt()));
    });
    if (found.isEmpty()) {
        return failure(u"there is no breakpoint at %1; `breakpoints` lists them"_s.arg(location));
    }
    return found;
}

} // namespace stopline::app
