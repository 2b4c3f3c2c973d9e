#include "app/panels/frames/line_names.h"

#include "app/script/source_finder.h"

#include <QFileInfo>

namespace stopline::app {

QSet<QString> LineNames::at(const QString& debugPath, int line) {
    const QString path = SourceFinder().find(debugPath);
    if (const std::pair version(path, QFileInfo(path).lastModified()); version != m_version) {
        m_version = version;
        const std::string name = QFile::encodeName(path).toStdString();
        const std::string text = source::readText(name);
        m_statements = m_file.emplace(text, source::formOf(name, text)).statements();
    }
    QSet<QString> names;
    for (const source::Statement& statement : m_statements) {
        if (statement.firstLine() > line || statement.lastLine() < line) {
            continue;
        }
        std::string_view before;
        for (const source::Token& token : statement.tokens) {
            const bool isMember = statement.ignoresCase ? before == "%" : before == "." || before == "->";
            if (!token.isLiteral && !isMember) {
                const QString name = QString::fromStdString(token.text);
                names << (statement.ignoresCase ? name.toLower() : name);
            }
            before = token.text;
        }
    }
    return names;
}

} // namespace stopline::app
