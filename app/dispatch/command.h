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
    Word,     ///< anything; `choices` are only suggestions
    Keyword,  ///< one of `choices`
    Integer,  ///< checked
    FileLine, ///< checked
    Location, ///< a line, FILE:LINE or a function
    Ranks,    ///< one rank, a list or a group
    Expression,
    File,
    Verb,
};

struct Argument {
    ArgumentKind kind = ArgumentKind::Word;
    QStringView choices{};   ///< separated by |
    QStringView complaint{}; ///< replaces the usual error of a checked kind; %1 is the word
    QStringView keyword{};   ///< introduces a clause, as in "rank 3"
    bool optional = false;
    bool repeats = false; ///< takes any number of words
    int mostWords = 0;    ///< if positive, the limit of the whole line, clauses included

    [[nodiscard]] QStringList choiceList() const;
    /// Empty if the text suits the kind.
    [[nodiscard]] QString whyWrong(const QString& text) const;
};

namespace arg {

using enum ArgumentKind;

[[nodiscard]] Argument required(ArgumentKind kind, QStringView choices = {}, QStringView complaint = {});
[[nodiscard]] Argument optional(ArgumentKind kind, QStringView choices = {}, QStringView complaint = {});
/// One or more words.
[[nodiscard]] Argument words(ArgumentKind kind, QStringView choices = {}, int mostWords = 0);
/// Any number of words, or none.
[[nodiscard]] Argument anyWords(ArgumentKind kind);
/// An optional "KEYWORD VALUE".
[[nodiscard]] Argument clause(QStringView keyword, ArgumentKind kind, QStringView choices = {});

} // namespace arg

/// How the text after the verb is normalized.
enum class Spelling {
    Plain,          ///< tabs become spaces, and a comment is dropped
    Keywords,       ///< also lower case
    FirstKeyword,   ///< as Plain, with the first word in lower case
    FreeText,       ///< unchanged
    KeywordAndText, ///< as FreeText, with the first word in lower case
    Condition,      ///< as FirstKeyword, but the text after "contains" is unchanged
};

inline bool alwaysRepeatable(const QStringList& /*words*/) {
    return true;
}

struct Alias {
    QStringView name;
    QStringView arguments{}; ///< come before the typed ones
};

/// gdb has a command of the same spelling that does something else. The prompt says so once.
struct GdbDifference {
    QStringView text{};
    /// Whether gdb would take this line differently. Null means always.
    bool (*applies)(const ScriptLine&) = nullptr;
};

struct Command {
    using Handler = std::function<Task<>(Context&)>;

    QStringView usage; ///< starts with the verb
    QStringView help;
    QStringView example{}; ///< a script that uses the verb
    GdbDifference unlikeGdb{};
    std::vector<Alias> aliases{};
    std::vector<Argument> arguments{};
    Spelling spelling = Spelling::Plain;
    bool waits = false; ///< accepts "within SECONDS"
    bool needsWindow = false;
    bool takesBlock = false; ///< the following lines up to "end" belong to it
    /// At the prompt, an empty line repeats it if this returns true for its words.
    std::function<bool(const QStringList&)> repeatable{};
    /// Brings up to date what `whyNot` depends on.
    Handler prepare{};
    /// Why the command cannot run now; empty if it can. It must be cheap and change nothing.
    std::function<QString(const Context&)> whyNot{};
    Handler handler{};

    [[nodiscard]] QString name() const;
    [[nodiscard]] bool acceptsCount(qsizetype words) const;
    /// The first complaint about the words of positional arguments; empty if there is none.
    [[nodiscard]] QString whyWrong(const QStringList& words) const;
    /// The usage, and the help below it.
    [[nodiscard]] QString helpText() const;
    /// The lines of `help VERB`, and of the verb's entry in the manual.
    [[nodiscard]] QStringList reference() const;
};

} // namespace stopline::app
