#include "replay/inspect/source_index.h"

#include "gdbmi/gdb/gdb_libraries.h"
#include "gdbmi/gdb/gdb_requests.h"

#include <QDir>
#include <QRegularExpression>
#include <QSet>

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

/// Of the Python files beside a script.
QVector<mi::Frame> functionsBeside(const QString& script) {
    constexpr qsizetype kMostFiles = 200;
    static const QRegularExpression definition(uR"(^\s*(?:async\s+)?def\s+(\w+))"_s);
    QVector<mi::Frame> functions;
    for (const QFileInfo& one :
         QFileInfo(script).dir().entryInfoList({u"*.py"_s}, QDir::Files).mid(0, kMostFiles)) {
        functions << mi::Frame{0, 0, u"<module>"_s, {}, one.filePath(), {}, 1};
        QFile file(one.filePath());
        for (int line = file.open(QIODevice::ReadOnly) ? 1 : 0; line > 0 && !file.atEnd(); ++line) {
            if (const auto match = definition.match(QString::fromUtf8(file.readLine())); match.hasMatch()) {
                functions << mi::Frame{0, 0, match.captured(1), {}, one.filePath(), {}, line};
            }
        }
    }
    return functions;
}

} // namespace

SourceIndex::SourceIndex(Uses<RankApi, JobApi, InspectorApi> session, const QString& program) {
    const QStringList files =
        QStringList(program) + session.inspector().ownLibraries(session.ranks().shownRank());
    if (languageOfFile(program) == LanguageId::Python) {
        add(functionsBeside(program));
    }
    m_pending = files.size();
    m_gdb.initialise([](const Status&) {});
    for (const QString& file : files) {
        mi::listFunctions(m_gdb, file, [this, file](const Result<QVector<mi::Frame>>& functions) {
            if (functions) {
                add(functions.value());
            } else if (m_problem.isEmpty()) {
                m_problem = tr("gdb cannot list the functions of %1 (%2); try another one with STOPLINE_GDB")
                                .arg(file, functions.error().text);
            }
            if (--m_pending == 0) {
                m_gdb.quit();
                emit finished();
            }
        });
    }
    m_process.start(session.job().gdbPath());
}

void SourceIndex::add(const QVector<mi::Frame>& functions) {
    static const QRegularExpression systemHeader(u"^/usr/(include|lib)/|/include/c[+][+]/"_s);
    QSet<QString> files;
    for (const mi::Frame& function : functions) {
        if (function.line <= 0 || function.fullName.contains(systemHeader)) {
            continue;
        }
        if (!files.contains(function.fullName)) {
            files << function.fullName;
            m_entries.append({function.fullName, 0, {}, {}});
        }
        m_entries.append({function.fullName, function.line, function.function, {}});
    }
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
