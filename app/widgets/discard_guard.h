#pragma once

#include "replay/debugger/session/api/uses.h"

#include <QPointer>

class QAction;
class QWidget;

namespace stopline::app {

/// Asks before a button, a key or a menu item discards a past. Verbs that the user types do not pass here.
/// Actions creates it, and its Qt parent owns it.
class DiscardGuard : public QObject {
    Q_OBJECT
  public:
    using Proceed = std::function<void()>;

    DiscardGuard(replay::UsesAll session, QWidget* window);

    /// Returns the checkable menu item. Its state is kept in the settings.
    [[nodiscard]] QAction* toggle() const { return m_toggle; }
    /// A window without a user never asks, whatever the settings say.
    void setAttended(bool attended) { m_attended = attended; }

    /// `verb` names the effect of the action, as in "kill", "open" or "quit".
    [[nodiscard]] bool asksBefore(const QString& verb) const { return questionFor(verb).has_value(); }
    /// Calls `proceed` at once if there is no question, and otherwise when the user has agreed.
    void confirm(const QString& verb, const Proceed& proceed);

  signals:
    /// The user wants to save the run instead of going on.
    void saveWanted();

  private:
    [[nodiscard]] std::optional<replay::Question> questionFor(const QString& verb) const;
    [[nodiscard]] bool hasUnsavedHistory() const;
    [[nodiscard]] bool undoLeavesJob() const;

    replay::UsesAll m_session;
    QWidget* m_window;
    QAction* m_toggle;
    QPointer<QWidget> m_dialog; ///< It is null unless a question waits for its answer.
    bool m_attended = true;
};

} // namespace stopline::app
