#include "app/dap/source_paths.h"

#include "app/script/program_path.h"

#include <QDir>
#include <QFileInfo>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;

namespace {

QString canonical(const QString& path) {
    return QFileInfo(path).canonicalFilePath();
}

/// Empty unless the path is below `from`.
QString rebased(const QString& path, const QString& from, const QString& to) {
    return !from.isEmpty() && path.startsWith(from + u'/') ? QDir::cleanPath(to + path.mid(from.size()))
                                                           : QString();
}

} // namespace

void SourcePaths::configure(const LaunchConfig& config) {
    m_finder = SourceFinder(false);
    m_finder.setSearchDirectories({QDir::currentPath(), QFileInfo(programPath(config.line.launch)).path()});
    m_directory = QDir::isAbsolutePath(config.directory) ? config.directory : QString();
    m_sourceMap = config.sourceMap;
    for (const auto& [from, to] : config.sourceMap) {
        m_finder.map(from, QFileInfo(to).absoluteFilePath());
    }
}

QString SourcePaths::forGdb(const QString& path) {
    const QString real = canonical(path);
    if (real.isEmpty()) {
        return path;
    }
    m_clientNames[real] = path;
    for (const auto& [from, to] : std::as_const(m_sourceMap)) {
        if (QString compiled = rebased(real, canonical(to), from); !compiled.isEmpty()) {
            return compiled;
        }
    }
    return m_gdbNames.value(real, path);
}

QString SourcePaths::forClient(const QString& file) {
    // The map also applies where the original still exists: the user edits the mapped copy.
    QString found;
    for (const auto& [from, to] : std::as_const(m_sourceMap)) {
        const QString mapped = rebased(file, QDir::cleanPath(from), QFileInfo(to).absoluteFilePath());
        found = QFileInfo(mapped).isFile() ? mapped : found;
    }
    found = found.isEmpty() ? m_finder.find(file) : found;
    if (found.isEmpty()) {
        return {};
    }
    const QString real = canonical(found);
    if (found != file) {
        m_gdbNames[real] = file;
    }
    const QString inDirectory = rebased(real, canonical(m_directory), m_directory);
    return m_clientNames.value(real, inDirectory.isEmpty() ? QDir::cleanPath(found) : inDirectory);
}

QJsonObject SourcePaths::position(const QString& file, int line) {
    const QString path = line > 0 ? forClient(file) : QString();
    if (path.isEmpty()) {
        return {{u"line"_s, 0}, {u"column"_s, 0}};
    }
    return {{u"source"_s, QJsonObject{{u"name"_s, QFileInfo(path).fileName()}, {u"path"_s, path}}},
            {u"line"_s, line - 1 + m_client.firstLine()},
            {u"column"_s, m_client.firstColumn()}};
}

} // namespace stopline::app::dap
