#pragma once

#include <QObject>

#include <deque>
#include <functional>

namespace stopline::app {

class CommandLauncher;

/// Lets keys and clicks add up while the ranks are being moved. A move that fails or is cancelled drops those
/// that wait behind it. Actions creates it, and its Qt parent owns it.
class MoveQueue : public QObject {
  public:
    explicit MoveQueue(CommandLauncher* commands);

    /// Returns true if the command leads from wherever the ranks are to a neighbouring place, as `rollback`
    /// does.
    [[nodiscard]] static bool isRelativeMove(const QString& command);
    /// Returns true if the command would have to wait for its turn.
    [[nodiscard]] bool defers(const QString& command) const;
    /// Calls `start` at once, or in the command's turn.
    void perform(const QString& command, std::function<void()> start);
    void clear() { m_waiting.clear(); }

  private:
    [[nodiscard]] bool isMoving() const;
    void startNext();

    CommandLauncher* m_commands;
    std::deque<std::function<void()>> m_waiting;
};

} // namespace stopline::app
