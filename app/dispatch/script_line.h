// One command as text. resources/docs/scripting.md describes the syntax.
#pragma once

#include "app/dispatch/registry.h"

#include <chrono>

namespace stopline::app {

struct ScriptLine {
    Registry::Entry command;
    int number = 0;       ///< The line number in its script, counted from 1.
    bool mayFail = false; ///< It is true if the line began with "-".
    QString text;         ///< The line as written, without the "-".
    QString name;         ///< The verb in its documented spelling.
    QString rest;         ///< The text after the verb, without "within SECONDS".
    QStringList words;    ///< The words of `rest`.
    std::optional<std::chrono::milliseconds> within;
    /// The lines up to "end", if the command takes a block. Only parseScript() reads them.
    std::shared_ptr<const QVector<ScriptLine>> block;
};

/// The command to which the error about an unknown verb refers for the list of verbs.
enum class VerbHelp : std::uint8_t {
    BatchOption, ///< The error names `stopline --batch --help`, for the author of a script.
    HelpVerb,    ///< The error names `help`, for a user who can enter another verb.
};

/// Finds the command and checks the number of words. The words themselves are checked when it starts.
[[nodiscard]] Result<ScriptLine> parseScriptLine(const Registry& registry, const QString& text, bool inWindow,
                                                 VerbHelp help = VerbHelp::BatchOption);
/// Returns a line for a command and arguments that need no normalizing. Nothing is checked.
[[nodiscard]] ScriptLine makeScriptLine(const Registry::Entry& command, const QString& rest = {});
/// Splits at blanks; double quotes group. An unclosed quote ends with the line.
[[nodiscard]] QStringList splitWords(const QString& text);
/// Removes a trailing "rank RANKS" from `text` and returns RANKS, or else `otherwise`.
QString takeRankSuffix(QString& text, const QString& otherwise = {});

} // namespace stopline::app
