#include "app/script/source_finder.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/kept_sources.h"

#include <QDir>
#include <QFileInfo>
#include <QSettings>

namespace stopline::app {

namespace {

const QString kKey = QStringLiteral("sources/replacements");
constexpr int kMostRemembered = 20;

bool readable(const QString& path) {
    const QFileInfo info(path);
    return info.isFile() && info.isReadable();
}

} // namespace

SourceFinder::SourceFinder(bool useSettings) : m_useSettings(useSettings) {
    const QStringList stored = useSettings ? QSettings().value(kKey).toStringList() : QStringList();
    for (qsizetype i = 0; i + 1 < stored.size(); i += 2) {
        m_replacements.append({stored[i], stored[i + 1]});
    }
}

void SourceFinder::setSearchDirectories(const QStringList& directories) {
    m_directories = directories;
}

QString SourceFinder::find(const QString& path) const {
    if (path.isEmpty()) {
        return {};
    }
    if (QString kept = fromNative(source::keptPathOf(toNative(path))); QDir::isAbsolutePath(path) && readable(kept)) {
        return kept;
    }
    for (const auto& [named, found] : m_replacements) {
        if (path.startsWith(named)) {
            const QString candidate = QDir::cleanPath(found + u'/' + path.mid(named.size()));
            if (readable(candidate)) {
                return candidate;
            }
        }
    }
    for (const QString& directory : m_directories) {
        for (const QString& tail : {path, QFileInfo(path).fileName()}) {
            if (QDir::isAbsolutePath(tail)) {
                continue;
            }
            const QString candidate = QDir::cleanPath(directory + u'/' + tail);
            if (readable(candidate)) {
                return candidate;
            }
        }
    }
    return {};
}

void SourceFinder::learn(const QString& path, const QString& actual) {
    // What both end in stays; what differs before it is the replacement.
    qsizetype common = 0;
    while (common < path.size() && common < actual.size() &&
           path[path.size() - 1 - common] == actual[actual.size() - 1 - common]) {
        ++common;
    }
    // The common tail must begin at a directory border of both.
    while (common > 0 && path[path.size() - common] != u'/') {
        --common;
    }
    map(path.chopped(common), actual.chopped(common));
}

void SourceFinder::map(const QString& from, const QString& to) {
    m_replacements.prepend({from, to});
    while (m_replacements.size() > kMostRemembered) {
        m_replacements.removeLast();
    }
    QStringList stored;
    for (const auto& [named, found] : m_replacements) {
        stored << named << found;
    }
    if (m_useSettings) {
        QSettings().setValue(kKey, stored);
    }
}

bool sameSourceFile(const QString& a, const QString& b) {
    if (a == b) {
        return true;
    }
    // gdb and the debug information may disagree in how much of the path they give.
    const bool partial = !a.startsWith(u'/') || !b.startsWith(u'/');
    return partial && QFileInfo(a).fileName() == QFileInfo(b).fileName();
}

} // namespace stopline::app
