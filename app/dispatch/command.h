// The declaration of a command.
#pragma once

#include "gdbmi/base/tasks/task.h"

#include <QStringList>

#include <functional>
#include <vector>

namespace stopline::app {

class Context;
struct ScriptLine;

enum class ArgumentKind {
    Word,     ///< Any word is accepted; `choices` are only suggestions.
    Keyword,  ///< The word must be one of `choices`.
    Integer,  ///< The word is checked to be an integer.
    FileLine, ///< The word is checked to be FILE:LINE.
    Location, ///< A line, FILE:LINE or a function.
    Ranks,    ///< One rank, a list or a group.
    Expression,
    File,
    Verb,
};

/// Describes one argument of a command, for checks and completion.
struct Argument {
    ArgumentKind kind = ArgumentKind::Word;
    QStringView choices{};   ///< The choices are separated by "|".
    QStringView complaint{}; ///< It replaces the usual error of a checked kind; %1 is the word.
    QStringView keyword{};   ///< It introduces a clause, as in "rank 3".
    bool optional = false;
    bool repeats = false; ///< It takes any number of words.
    int mostWords = 0;    ///< If positive, it limits the words of the whole line, clauses included.

    [[nodiscard]] QStringList choiceList() const;
    /// The result is empty if the text suits the kind.
    [[nodiscard]] QString whyWrong(const QString& text) const;
};

namespace arg {

using enum ArgumentKind;

[[nodiscard]] Argument required(ArgumentKind kind, QStringView choices = {}, QStringView complaint = {});
[[nodiscard]] Argument optional(ArgumentKind kind, QStringView choices = {}, QStringView complaint = {});
/// Declares one or more words.
[[nodiscard]] Argument words(ArgumentKind kind, QStringView choices = {}, int mostWords = 0);
/// Declares any number of words, or none.
[[nodiscard]] Argument anyWords(ArgumentKind kind);
/// Declares an optional "KEYWORD VALUE".
[[nodiscard]] Argument clause(QStringView keyword, ArgumentKind kind, QStringView choices = {});

} // namespace arg

/// How the text after the verb is normalized.
enum class Spelling {
    Plain,          ///< Tabs become spaces, and a comment is dropped.
    Keywords,       ///< As Plain, and the text is put in lower case.
    FirstKeyword,   ///< As Plain, with the first word in lower case.
    FreeText,       ///< The text stays unchanged.
    KeywordAndText, ///< As FreeText, with the first word in lower case.
    Condition,      ///< As FirstKeyword, but the text after "contains" is unchanged.
};

inline bool alwaysRepeatable(const QStringList& /*words*/) {
    return true;
}

struct Alias {
    QStringView name;
    QStringView arguments{}; ///< These arguments come before the typed ones.
};

/// gdb has a command of the same spelling that does something else. The prompt says so once.
struct GdbDifference {
    QStringView text{};
    /// Tells whether gdb would take this line differently. Null means always.
    bool (*applies)(const ScriptLine&) = nullptr;
};

/// Declares a verb: its help, its syntax and its handler. A Registry shares ownership of it.
struct Command {
    using Handler = std::function<Task<>(Context&)>;

    QStringView usage; ///< It starts with the verb.
    QStringView help;
    QStringView example{}; ///< A script that uses the verb.
    GdbDifference unlikeGdb{};
    std::vector<Alias> aliases{};
    std::vector<Argument> arguments{};
    Spelling spelling = Spelling::Plain;
    bool waits = false; ///< It accepts "within SECONDS".
    bool needsWindow = false;
    bool takesBlock = false; ///< It is true if the following lines up to "end" belong to it.
    /// At the prompt, an empty line repeats it if this returns true for its words.
    std::function<bool(const QStringList&)> repeatable{};
    /// Brings up to date what `whyNot` depends on.
    Handler prepare{};
    /// Returns why the command cannot run now. The result is empty if it can. It must be cheap and change
    /// nothing.
    std::function<QString(const Context&)> whyNot{};
    Handler handler{};

    [[nodiscard]] QString name() const;
    [[nodiscard]] bool acceptsCount(qsizetype words) const;
    /// Names the missing argument or the stray ones. The number of words must not be acceptable.
    [[nodiscard]] QString wrongCountText(const QStringList& words) const;
    /// Returns the first complaint about the words of positional arguments. The result is empty if there is
    /// none.
    [[nodiscard]] QString whyWrong(const QStringList& words) const;
    /// Returns the usage, and the help below it.
    [[nodiscard]] QString helpText() const;
    /// Returns the lines of `help VERB`, and of the verb's entry in the manual.
    [[nodiscard]] QStringList reference() const;
};

} // namespace stopline::app
