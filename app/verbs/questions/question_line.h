#pragma once

#include <QStringList>
#include <optional>

namespace stopline::app {

/// The words of a question about the past, without the clauses that all of them share.
struct QuestionLine {
    QString subject;
    QString ranks = {};
    quint32 firstStep = 0;
    quint32 lastStep = 0;
    bool hasSteps = false;
    bool listsAll = false;
    bool wantsSummary = false;

    /// The clauses can come in any order.
    [[nodiscard]] static QuestionLine parse(const QString& text);
};

/// Returns the elements before and after an array's element, for up to three of its final subscripts.
[[nodiscard]] QStringList neighboursOf(const QString& element);

/// "EXPRESSION, ... at FILE:LINE if CONDITION"
struct ValuesLine {
    QStringList expressions; ///< Python's expressions form one tuple.
    QString file;
    int line = 0;
    QString condition;

    [[nodiscard]] static std::optional<ValuesLine> parse(const QString& subject);
};

} // namespace stopline::app
