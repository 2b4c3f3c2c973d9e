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
        Perform, ///< the verbs
        Follow,  ///< an earlier request, from its first line
        Cancel,  ///< an earlier request, and follow it
        Status,  ///< of the run and its requests
        Watch,   ///< the job's output and stops, until the connection ends
        Decide,  ///< the question that a request has asked
    };
    Kind kind = Kind::Perform;
    QStringList verbs{};
    int number = 0;  ///< of the earlier request
    int seconds = 0; ///< until the server answers with Pending; 0 means never
    bool json = false;
    bool echo = false; ///< "> verb" precedes each answer
    bool readOnly = false;
    bool attended = false;       ///< comes from a prompt, which watches the run and answers questions
    bool yes = false;            ///< the answer to questions
    bool pausesDeadlock = false; ///< after the verbs

    friend bool operator==(const RunRequest&, const RunRequest&) = default;
    [[nodiscard]] QByteArray encode() const;
    [[nodiscard]] static Result<RunRequest> decode(const QByteArray& line);
};

struct RunEvent {
    enum class Kind {
        Accepted,
        Text,
        Json,
        Note, ///< for standard error
        Progress,
        Question,
        // One of these is the last event.
        Done,
        Pending, ///< the request goes on
        Refused, ///< also made by the client, when the connection fails
    };
    Kind kind = Kind::Text;
    QString text{}; ///< without the last line end; in Done and Pending, the places of the ranks
    int number = 0; ///< in Accepted the request's number, and in Done its exit code
    QJsonObject trust{};
    QString focus{};

    [[nodiscard]] bool isLast() const { return kind >= Kind::Done; }
    [[nodiscard]] QByteArray encode() const;
    [[nodiscard]] static Result<RunEvent> decode(const QByteArray& line);
};

} // namespace stopline::app
