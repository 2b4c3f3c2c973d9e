// The messages on the socket of a served run: one JSON object per line. A connection has one request.
#pragma once

#include "gdbmi/base/tasks/result.h"

#include <QJsonObject>
#include <QStringList>

namespace stopline::app {

inline constexpr int kMostWaitSeconds = 1'000'000;
/// The server itself makes the first request, which opens the recording or the ranks.
inline constexpr int kOpeningRequest = 1;

struct RunRequest {
    enum class Kind {
        Perform, ///< Performs the verbs.
        Follow,  ///< Follows an earlier request from its first line.
        Cancel,  ///< Cancels an earlier request, and follows it.
        Status,  ///< Reports the status of the run and its requests.
        Watch,   ///< Sends the job's output and stops until the connection ends.
        Decide,  ///< Answers the question that a request has asked.
    };
    Kind kind = Kind::Perform;
    QStringList verbs{};
    int number = 0;  ///< The number of the earlier request.
    int seconds = 0; ///< The time until the server answers with Pending. Zero means never.
    bool json = false;
    bool echo = false; ///< It is true if "> verb" precedes each answer.
    bool readOnly = false;
    bool attended = false;       ///< It comes from a prompt, which watches the run and answers questions.
    bool yes = false;            ///< The answer to questions.
    bool pausesDeadlock = false; ///< If it is true, a deadlock is paused after the verbs.

    friend bool operator==(const RunRequest&, const RunRequest&) = default;
    [[nodiscard]] QByteArray encode() const;
    [[nodiscard]] static Result<RunRequest> decode(const QByteArray& line);
};

/// One message from the server to a client.
struct RunEvent {
    enum class Kind {
        Accepted,
        Text,
        Json,
        Note, ///< The text is for standard error.
        Progress,
        Question,
        // One of these is the last event.
        Done,
        Pending, ///< The request goes on.
        Refused, ///< The client also makes this event when the connection fails.
    };
    Kind kind = Kind::Text;
    /// The text lacks the last line end. In Done and Pending, it gives the places of the ranks.
    QString text{};
    int number = 0; ///< In Accepted it is the request's number, and in Done its exit code.
    QJsonObject trust{};
    QString focus{};

    [[nodiscard]] bool isLast() const { return kind >= Kind::Done; }
    [[nodiscard]] QByteArray encode() const;
    [[nodiscard]] static Result<RunEvent> decode(const QByteArray& line);
};

} // namespace stopline::app
