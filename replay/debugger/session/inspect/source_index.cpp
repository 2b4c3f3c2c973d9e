#include "replay/debugger/session/inspect/source_index.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/function_list.h"
#include "replay/debugger/session/inspect/fortran_bindings.h"
#include "replay/model/timeline/background.h"

#include <QDir>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Lower is better.
std::optional<int> matchQuality(const QString& name, const QString& pattern) {
    const QString plain = name.section(u'(', 0, 0).section(u"::"_s, -1);
    if (plain.startsWith(pattern)) {
        return plain == pattern ? 0 : 1;
    }
    if (name.contains(pattern)) {
        return 2;
    }
    qsizetype at = -1;
    for (const QChar letter : pattern) {
        at = plain.indexOf(letter, at + 1);
        if (at < 0) {
            return std::nullopt;
        }
    }
    return 3;
}

/// The Python files in a folder, and then those of its packages.
QFileInfoList pythonFilesIn(const QDir& top) {
    constexpr qsizetype kMostFiles = 200;
    QFileInfoList files;
    for (QList<QDir> due{top}; !due.isEmpty() && files.size() < kMostFiles;) {
        const QDir folder = due.takeFirst();
        files += folder.entryInfoList({u"*.py"_s}, QDir::Files);
        for (const QFileInfo& one :
             folder.entryInfoList(QDir::Dirs | QDir::NoDotAndDotDot | QDir::NoSymLinks)) {
            if (const QDir inner(one.filePath()); inner.exists(u"__init__.py"_s)) {
                due << inner;
            }
        }
    }
    return files.mid(0, kMostFiles);
}

/// Of the Python files and packages beside a script.
QVector<SourceLocation> functionsBeside(const QString& script) {
    static const QRegularExpression definition(uR"(^\s*(?:async\s+)?def\s+(\w+))"_s);
    QVector<SourceLocation> entries;
    for (const QFileInfo& one : pythonFilesIn(QFileInfo(script).dir())) {
        entries.append({one.filePath(), 0, {}, {}});
        entries.append({one.filePath(), 1, u"<module>"_s, {}});
        QFile file(one.filePath());
        for (int line = file.open(QIODevice::ReadOnly) ? 1 : 0; line > 0 && !file.atEnd(); ++line) {
            if (const auto match = definition.match(QString::fromUtf8(file.readLine())); match.hasMatch()) {
                entries.append({one.filePath(), line, match.captured(1), {}});
            }
        }
    }
    return entries;
}

} // namespace

SourceIndex::SourceIndex(Uses<RankApi, JobApi, InspectorApi> session, const QString& program) {
    const QStringList files =
        QStringList(program) + session.inspector().ownLibraries(session.ranks().shownRank());
    if (languageOfFile(program) == LanguageId::Python) {
        m_entries = functionsBeside(program);
    }
    if (canStartThread()) {
        m_reader = std::thread(&SourceIndex::read, this, files);
    } else {
        read(files);
    }
}

SourceIndex::~SourceIndex() {
    m_cancelled = true;
    if (m_reader.joinable()) {
        m_reader.join();
    }
}

void SourceIndex::read(const QStringList& files) {
    QVector<SourceLocation> entries;
    QString problem;
    for (const QString& file : files) {
        const debuginfo::FunctionList list = debuginfo::listFunctions(toNative(file), m_cancelled);
        for (const auto& [source, functions] : list.files) {
            const QString path = fromNative(source);
            entries.append({path, 0, {}, {}});
            for (const auto& [name, line] : functions) {
                entries.append({path, line, fromNative(name), {}});
            }
        }
        if (list.lacksUnits && problem.isEmpty()) {
            problem = tr("a .dwo file of %1 is missing or outdated; build the program again").arg(file);
        }
    }
    QMetaObject::invokeMethod(
        this,
        [this, entries, bindings = fortranBindingsIn(entries, m_cancelled), problem] {
            m_entries += entries;
            m_bindings = bindings;
            m_problem = problem;
            m_done = true;
            emit finished();
        },
        Qt::QueuedConnection);
}

QVector<SourceLocation> matchSources(const QVector<SourceLocation>& entries, const QString& pattern) {
    std::array<QVector<SourceLocation>, 4> byQuality;
    const QString wanted = pattern.toLower();
    for (const SourceLocation& entry : entries) {
        const QString name = entry.known() ? entry.function : entry.file.section(u'/', -1);
        if (const auto quality = matchQuality(name.toLower(), wanted)) {
            byQuality.at(std::size_t(*quality)) << entry;
        }
    }
    return byQuality[0] + byQuality[1] + byQuality[2] + byQuality[3];
}

} // namespace stopline::replay
