#pragma once

#include "app/remote/run_protocol.h"

#include <QObject>

#include <functional>
#include <vector>

namespace stopline::app {

/// A client's verbs, and their answer so far. It does not depend on the client's connection. RunServer owns
/// it.
class ServedRequest : public QObject {
    Q_OBJECT
  public:
    ServedRequest(int ordinal, RunRequest request) : number(ordinal), asked(std::move(request)) {}

    const int number;
    const RunRequest asked;

    void add(const RunEvent& event);
    void setProgress(const QString& text);
    /// Passes the events so far and all later ones, for as long as `client` exists.
    void follow(const QObject* client, const std::function<void(const RunEvent&)>& send);
    void cancel();

    /// Without a prompt to ask, the answer is that of the request.
    void ask(const QString& question, const QString& action, const std::function<void(bool)>& answer);
    /// Does nothing unless a question is open.
    void decide(bool yes);
    /// Returns whether a question got the answer no since the last call.
    [[nodiscard]] bool takeRefusal() { return std::exchange(m_refused, false); }

    [[nodiscard]] bool isFinished() const { return !m_events.empty() && m_events.back().isLast(); }
    [[nodiscard]] bool isCancelled() const { return m_cancelled; }
    [[nodiscard]] bool isAsking() const { return static_cast<bool>(m_answer); }
    [[nodiscard]] bool isFollowed() const { return m_followers > 0; }
    [[nodiscard]] qsizetype characters() const { return m_characters; }
    /// Returns a text such as "request 3, under way: origin u[3]; operand auto".
    [[nodiscard]] QString summary() const;

  signals:
    void added(const stopline::app::RunEvent& event);
    /// isCancelled() or isAsking() may differ.
    void stateChanged();

  private:
    std::vector<RunEvent> m_events;
    qsizetype m_characters = 0;
    QString m_progress;
    std::function<void(bool)> m_answer;
    int m_followers = 0;
    bool m_cancelled = false;
    bool m_refused = false;
};

} // namespace stopline::app
