#pragma once

#include <QStringList>
#include <vector>

namespace stopline::replay {

/// A logical line of Python.
struct PythonStatement {
    int first = 0;
    int last = 0;
    int blockEnd = 0;     ///< This is the last line of the block that it opens, or else `last`.
    int owner = 0;        ///< This is the first line of the enclosing def or class.
    QString keyword = {}; ///< This is its first word, apart from `async`.
    QString code = {};    ///< It has no comments.
    QString masked = {};  ///< It is `code` with quotes in place of all characters of strings.

    [[nodiscard]] bool isLoop() const { return keyword == u"for" || keyword == u"while"; }
    /// Returns true if the interpreter reports the statement's line when it runs.
    [[nodiscard]] bool hasCode() const;
    /// The names, attributes and elements that it reads, without calls.
    [[nodiscard]] QStringList operands() const;
};

[[nodiscard]] std::vector<PythonStatement> pythonOutline(const QString& text);

} // namespace stopline::replay
