#include "app/panels/frames/line_names.h"

#include "app/script/source_finder.h"

#include <QFileInfo>

#include <algorithm>

namespace stopline::app {

namespace {

/// Returns the names before each `=` or `,` and at the end, outside the brackets of the declaration.
QStringList declaredNames(std::span<const source::Token> tokens, bool ignoresCase) {
    QStringList names;
    QString last;
    bool isInValue = false;
    int depth = 0;
    for (const source::Token& token : tokens) {
        const std::string& text = token.text;
        depth +=
            int(text == "(" || text == "[" || text == "{") - int(text == ")" || text == "]" || text == "}");
        if (depth == 0 && text == ",") {
            names << std::exchange(last, {});
            isInValue = false;
        } else if (depth == 0 && text == "=") {
            isInValue = true;
        } else if (depth == 0 && !isInValue && source::isWordCharacter(text.front()) &&
                   !source::isDigit(text.front())) {
            last = ignoresCase ? QString::fromStdString(text).toLower() : QString::fromStdString(text);
        }
    }
    return names << last;
}

} // namespace

QSet<QString> LineNames::constantsAt(const QString& debugPath, int line) {
    load(debugPath);
    QSet<QString> constants;
    for (const source::Statement& statement : m_statements) {
        if (statement.firstLine() > line) {
            break;
        }
        std::span<const source::Token> tokens = statement.tokens;
        const auto isKeyword = [&statement](const source::Token& token) {
            return statement.ignoresCase ? qstricmp(token.text.c_str(), "parameter") == 0
                                         : token.text == "constexpr";
        };
        const auto areColons = [&statement](const source::Token& one, const source::Token& next) {
            return statement.ignoresCase && one.text == ":" && next.text == ":";
        };
        const auto colons = std::ranges::adjacent_find(tokens, areColons);
        const bool isConstant = std::any_of(tokens.begin(), colons, isKeyword) && tokens.front().text != "if";
        if (colons != tokens.end()) {
            tokens = {colons + 2, tokens.end()};
        } else if (statement.ignoresCase && isKeyword(tokens.front()) &&
                   tokens.size() > 3) { // parameter (n = 4)
            tokens = tokens.subspan(2, tokens.size() - 3);
        } else if (statement.ignoresCase || !isConstant) {
            continue;
        }
        for (const QString& name : declaredNames(tokens, statement.ignoresCase)) {
            if (isConstant) {
                constants.insert(name);
            } else {
                constants.remove(name);
            }
        }
    }
    return constants;
}

void LineNames::load(const QString& debugPath) {
    const QString path = SourceFinder().find(debugPath);
    if (const std::pair version(path, QFileInfo(path).lastModified()); version != m_version) {
        m_version = version;
        const std::string name = QFile::encodeName(path).toStdString();
        const std::string text = source::readText(name);
        m_statements = m_file.emplace(text, source::formOf(name, text)).statements();
    }
}

QSet<QString> LineNames::at(const QString& debugPath, int line) {
    load(debugPath);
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
