#pragma once

#include "replay/debugger/session/steps/source_loops.h"

#include <QStringList>

#include <map>
#include <optional>

namespace stopline::replay {

/// The facts in the source of one loop that help to find its counter and its borders.
struct LoopText {
    QStringList variables = {};             ///< The head counts with these.
    std::map<QString, int> increments = {}; ///< The body adds one to each of these, at that line.
    QStringList names = {};                 ///< These are all variables and members that the loop names.
    /// These are the lines of the body's first statements. It is empty if the body begins on the line of the
    /// head.
    std::vector<int> bodyLines = {};
    std::optional<int> firstNumber = {}; ///< The head gives its variable this literal, and then adds one.
    int nextLine = 0; ///< The statements after the loop begin here or later. It is 0 if there are none.

    [[nodiscard]] bool counts(const QString& expression) const {
        return variables.contains(expression) || increments.contains(expression);
    }
};

/// `loop` is one of the sourceLoops() of this text.
[[nodiscard]] LoopText readLoopText(std::string_view path, std::string_view text, const SourceLoop& loop);

} // namespace stopline::replay
