#include "app/widgets/move_queue.h"

#include "app/widgets/command_launcher.h"

#include <QTimer>

#include <algorithm>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QStringList relativeMoveVerbs() {
    return {u"rollback"_s,     u"forward"_s,        u"undo"_s,
            u"redo"_s,         u"goto-time-step"_s, u"reverse-next"_s,
            u"reverse-step"_s, u"reverse-finish"_s, u"reverse-continue"_s};
}

QStringList moveVerbs() {
    return relativeMoveVerbs() + QStringList{u"go"_s, u"present"_s, u"align"_s};
}

} // namespace

MoveQueue::MoveQueue(CommandLauncher* commands) : QObject(commands), m_commands(commands) {
    connect(commands, &CommandLauncher::replied, this, [this](const QString& verb, const Reply& reply) {
        if (reply.error && moveVerbs().contains(verb)) {
            clear();
        }
        QTimer::singleShot(0, this, &MoveQueue::startNext);
    });
}

bool MoveQueue::isRelativeMove(const QString& command) {
    return relativeMoveVerbs().contains(command.section(u' ', 0, 0));
}

bool MoveQueue::isMoving() const {
    return std::ranges::any_of(moveVerbs(),
                               [this](const QString& verb) { return m_commands->isAtWork(verb); });
}

bool MoveQueue::defers(const QString& command) const {
    return isRelativeMove(command) && (isMoving() || !m_waiting.empty());
}

void MoveQueue::perform(const QString& command, std::function<void()> start) {
    if (defers(command)) {
        m_waiting.push_back(std::move(start));
    } else {
        clear();
        start();
    }
}

void MoveQueue::startNext() {
    if (m_waiting.empty() || isMoving()) {
        return;
    }
    const std::function<void()> start = std::move(m_waiting.front());
    m_waiting.pop_front();
    start();
    if (!isMoving()) { // it was refused, or asks the user first
        clear();
    }
}

} // namespace stopline::app
