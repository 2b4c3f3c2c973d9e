#pragma once

#include <QString>
#include <QVector>

namespace stopline::mi {

/// The message of one hit of a logpoint.
struct LoggedMessage {
    /// The reason why the value of one of the message's expressions may be wrong.
    struct Doubt {
        QString expression;
        QString reason;
    };

    QString text;
    /// They are in the order of the expressions. Only optimised code has any.
    QVector<Doubt> doubts = {};
};

} // namespace stopline::mi
