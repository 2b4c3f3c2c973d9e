#include "replay/debugger/session/record/undo_stack.h"

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/core.h"

#include <utility>

namespace stopline::replay {

UndoStack::UndoStack(Core& core) : m_events(core.events) {}

QVector<HistoryEntry> UndoStack::entries() const {
    QVector<HistoryEntry> all;
    for (const Command& command : m_commands) {
        all.push_back(command.shown);
    }
    return all;
}

std::optional<HistoryEntry> UndoStack::nextUndo() const {
    return m_commands.empty() ? std::nullopt : std::optional<HistoryEntry>(m_commands.back().shown);
}

std::optional<HistoryEntry> UndoStack::nextRedo() const {
    return m_redoList.empty() ? std::nullopt : std::optional<HistoryEntry>(m_redoList.back().shown);
}

void UndoStack::begin(Command command) {
    m_commands.push_back(std::move(command));
    m_redoList.clear();
    m_open = true;
    emit m_events.historyChanged();
}

void UndoStack::finish(const Cut& places) {
    if (m_open && !m_commands.empty()) {
        setLastResult(places);
        emit m_events.historyChanged();
    }
    close();
}

void UndoStack::setLastResult(const Cut& places) {
    if (!m_commands.empty()) {
        m_commands.back().shown.after = places;
    }
}

void UndoStack::joinSpanMoves(std::size_t first) {
    const std::size_t count = m_commands.size();
    for (std::size_t i = first; i + 1 < m_commands.size();) {
        if (!m_commands[i].isForSpan) {
            ++i;
            continue;
        }
        Command& next = m_commands[i + 1];
        next.before = m_commands[i].before;
        next.shown.before = m_commands[i].shown.before;
        next.hits = m_commands[i].hits;
        next.stood = m_commands[i].stood;
        m_commands.erase(m_commands.begin() + std::ptrdiff_t(i));
    }
    if (m_commands.size() != count) {
        emit m_events.historyChanged();
    }
}

Command UndoStack::undo(const Command& present) {
    return transfer(m_commands, m_redoList, present);
}

Command UndoStack::redo(const Command& present) {
    return transfer(m_redoList, m_commands, present);
}

void UndoStack::restore(std::vector<Command> commands, std::vector<Command> redoList) {
    m_commands = std::move(commands);
    m_redoList = std::move(redoList);
    emit m_events.historyChanged();
}

void UndoStack::addStop(Cut places, QVector<StopWhy> why) {
    m_stopList.push_back({int(m_stopList.size()) + 1, std::move(places), std::move(why)});
}

void UndoStack::clearCommands() {
    m_commands.clear();
    m_redoList.clear();
}

void UndoStack::clear() {
    clearCommands();
    m_stopList.clear();
}

void UndoStack::restartWith(std::size_t ranks) {
    m_commands.erase(m_commands.begin(), m_commands.end() - (m_open && !m_commands.empty() ? 1 : 0));
    for (Command& command : m_commands) {
        command.before.assign(ranks, {});
        command.shown.before.assign(ranks, {});
    }
    m_redoList.clear();
    m_stopList.clear();
}

void UndoStack::growTo(std::size_t all) {
    for (std::vector<Command>* list : {&m_commands, &m_redoList}) {
        for (Command& command : *list) {
            command.before.resize(all);
            command.shown.before.resize(all);
            command.shown.after.resize(command.shown.after.empty() ? 0 : all);
        }
    }
    for (StopSummary& stop : m_stopList) {
        stop.places.resize(all);
        stop.why.resize(qsizetype(all));
    }
}

Command UndoStack::transfer(std::vector<Command>& from, std::vector<Command>& to, const Command& present) {
    Command command = std::move(from.back());
    from.pop_back();
    to.push_back(command);
    to.back().before = present.before;
    to.back().hits = present.hits;
    emit m_events.historyChanged();
    return command;
}

} // namespace stopline::replay
