// One expression or gdb command on many ranks.
#pragma once

#include "replay/debugger/session/api/session_types.h"

#include <QMap>

namespace stopline::replay {

struct RankAnswer {
    RankId rank{0};
    QString text;
    bool failed = false;
    QString doubt = {}; ///< As in EvaluatedValue.
};

/// Ranks that gave the same answer.
struct AnswerGroup {
    QVector<RankId> ranks;
    QString text;
    bool failed = false;
    std::optional<long double> number; ///< The type is wide enough for every 64-bit integer.
    bool outlier = false;
    QMap<QString, QVector<RankId>> doubts = {}; ///< Each reason has the ranks that gave it.

    /// "error", "NaN", "infinite", "outlier" or nothing.
    [[nodiscard]] QString mark() const;
    /// The reasons in one text. Usually it is empty.
    [[nodiscard]] QString doubt() const;
    [[nodiscard]] QStringList doubtLines() const;
};

/// The number in a value as gdb prints it.
[[nodiscard]] std::optional<long double> numberIn(const QString& value);
/// The groups are in the order of their first ranks. Finding outliers takes at least four values.
[[nodiscard]] QVector<AnswerGroup> groupAnswers(const QVector<RankAnswer>& answers);
/// "min 1 (rank 0), max 7 (ranks 2-3)"; empty without two different finite numbers.
[[nodiscard]] QString extremesText(const QVector<AnswerGroup>& groups);
/// Each line of each answer, prefixed with its ranks.
[[nodiscard]] QStringList answerLines(const QVector<AnswerGroup>& groups);

} // namespace stopline::replay
