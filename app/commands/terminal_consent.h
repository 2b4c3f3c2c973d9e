#pragma once

#include <QString>

namespace stopline::app {

/// While it exists, a subcommand in the foreground of a terminal asks there before it runs another person's
/// recording. Elsewhere it refuses.
class TerminalConsent {
  public:
    TerminalConsent();
    ~TerminalConsent();
    Q_DISABLE_COPY_MOVE(TerminalConsent)

    /// Asks now about a recording whose ranks may be replayed much later, when the user has left.
    void askAhead(const QString& path) const;
    /// Asks about another run that can change the user's files.
    [[nodiscard]] bool agrees(const QString& question);
    /// After one refusal there is no further question.
    [[nodiscard]] bool refused() const { return m_refused; }

  private:
    bool m_attended;
    bool m_refused = false;
};

} // namespace stopline::app
