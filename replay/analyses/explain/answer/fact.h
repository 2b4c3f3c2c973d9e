#pragma once

#include "replay/debugger/job/rank_view.h"

#include <QStringList>

namespace stopline::explain {

/// Something that was observed. It claims no cause.
struct Fact {
    enum class Kind : std::uint8_t {
        Message,
        Stack,
        Throw,
        Stacks,
        Parting,
        Variables,
        Nan,
        Step,
        Input,
        Memory,
        Difference
    };
    struct Value {
        QString expression;
        QString text;
        int line = 0; ///< of the statement that names it; 0: it is just a variable of the frame
    };
    struct Frame {
        QString label; ///< its number, or its ranks
        replay::SourceLocation location;
        QString source = {};
        QVector<Value> values = {};
    };
    Kind kind = Kind::Message;
    QString text;
    QVector<Frame> frames = {};
    QStringList lines = {};
    QStringList commands = {}; ///< that show it in the debugger; none if only `explain` finds it
};

} // namespace stopline::explain
