// What a scripted session says of messages, places, commands and output.
#include "tests/gui/app/scripted_session.h"

#include <utility>

namespace stopline::replay {

const Timeline& Session::timeline() const {
    return *scriptOf(*this).timeline;
}
std::vector<Session::OpenMessage> Session::openMessages() const {
    std::vector<OpenMessage> open;
    for (const MessageIndex index : scriptOf(*this).timeline->openMessages()) {
        const Message& message = scriptOf(*this).timeline->messages()[index.value()];
        const auto gone = scriptOf(*this).gone.find((message.send ? message.receiver : message.sender).value());
        open.push_back({message, true, {}, gone != scriptOf(*this).gone.end() ? gone->second : QString()});
    }
    return open;
}
QStringList Session::deadlocks() const {
    return scriptOf(*this).deadlocks;
}
QString Session::heldFor(CallRef call) const {
    const auto held = scriptOf(*this).held.find(call);
    return held == scriptOf(*this).held.end() ? QString() : held->second;
}
void Session::refreshTimeline(std::function<void()> done) {
    scriptOf(*this).calls << QStringLiteral("refresh");
    if (done) {
        done();
    }
}
void Session::setFollowing(bool on) {
    if (on != scriptOf(*this).following) {
        scriptOf(*this).calls << (on ? QStringLiteral("follow") : QStringLiteral("follow no more"));
    }
    scriptOf(*this).following = on;
}
bool Session::following() const {
    return scriptOf(*this).following;
}

SourceLocation Session::sourceOf(CallRef call) const {
    return {QStringLiteral("/src/ring.c"), 30 + static_cast<int>(call.call.value()), QStringLiteral("main"), {}};
}

QString Session::callText(CallRef call) const {
    const Call& data = scriptOf(*this).timeline->call(call);
    const auto name = trace::functionName(scriptOf(*this).timeline->details(call.rank, data.beginDetails).function);
    return QString::fromUtf8(name.data(), static_cast<qsizetype>(name.size()));
}

void Session::setPoint(std::optional<Point> point) {
    scriptOf(*this).point = point;
    scriptOf(*this).past = point ? std::optional(scriptOf(*this).timeline->pastFrontier(*point)) : std::nullopt;
    scriptOf(*this).future = point ? std::optional(scriptOf(*this).timeline->futureFrontier(*point)) : std::nullopt;
    emit stoplineChanged();
    emit verbsChanged();
}

std::optional<Point> Session::point() const {
    return scriptOf(*this).point;
}
std::optional<Line> Session::frontier(Frontier which) const {
    return which == Frontier::Past ? scriptOf(*this).past : scriptOf(*this).future;
}

void Session::setStopline(Frontier which) {
    scriptOf(*this).calls << (which == Frontier::Past ? QStringLiteral("stopline past")
                                              : QStringLiteral("stopline future"));
    scriptOf(*this).stopline = frontier(which);
    emit stoplineChanged();
}

void Session::setStopline(const Line& line) {
    scriptOf(*this).stopline = line;
    emit stoplineChanged();
}

std::optional<Line> Session::stopline() const {
    return scriptOf(*this).stopline;
}

void Session::go() {
    scriptOf(*this).calls << QStringLiteral("go");
    if (scriptOf(*this).finishesOperations) {
        emit operationFinished(scriptOf(*this).operationOk, scriptOf(*this).operationText);
    }
}

void Session::undo() {
    scriptOf(*this).calls << QStringLiteral("undo");
    if (scriptOf(*this).finishesOperations) {
        emit operationFinished(scriptOf(*this).operationOk, scriptOf(*this).operationText);
    }
}

void Session::redo() {
    scriptOf(*this).calls << QStringLiteral("redo");
}
void Session::rollback() {
    scriptOf(*this).calls << QStringLiteral("rollback");
}
void Session::forward() {
    scriptOf(*this).calls << QStringLiteral("forward");
}
std::optional<Cut> Session::undoTarget() const {
    return scriptOf(*this).undo ? std::optional(scriptOf(*this).undo->before) : std::nullopt;
}
std::optional<Cut> Session::rollbackTarget() const {
    return std::nullopt;
}
QVector<HistoryEntry> Session::history() const {
    return scriptOf(*this).history;
}
std::optional<HistoryEntry> Session::nextUndo() const {
    return scriptOf(*this).undo;
}
std::optional<HistoryEntry> Session::nextRedo() const {
    return scriptOf(*this).redo;
}
std::optional<Departure> Session::departure() const {
    return std::nullopt;
}
const QVector<Session::StopSummary>& Session::stops() const {
    return scriptOf(*this).stops;
}

QByteArray Session::output(RankId rank) const {
    const auto found = scriptOf(*this).output.find(rank.value());
    return found == scriptOf(*this).output.end() ? QByteArray() : found->second;
}

void Session::writeInput(const QByteArray& bytes) {
    scriptOf(*this).input += bytes;
}

} // namespace stopline::replay
