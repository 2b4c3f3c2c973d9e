// The session's texts advise verbs in backquotes. The window offers those of this table as buttons.
#pragma once

#include <QStringList>

#include <optional>

namespace stopline::app {

class Look;

/// A command that needs no further argument, and whose result the window shows.
struct Advice {
    QString command;
    QString label;
    QString panel = {};        ///< This panel opens, if there is one.
    bool startsCommand = true; ///< It is false if the panel computes the result itself.
};

/// Returns an advice that the text quotes.
[[nodiscard]] std::optional<Advice> adviceIn(const QString& text);
/// Turns each quoted advice into a link with the scheme "advice", whose path is the command.
[[nodiscard]] QString withAdviceLinks(QString html);
[[nodiscard]] std::optional<Advice> adviceNamed(const QString& command);
void takeAdvice(const Advice& advice, Look& look);

} // namespace stopline::app
