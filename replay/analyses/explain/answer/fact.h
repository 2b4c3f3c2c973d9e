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
        /// The line of the statement that names it. Zero means that it is just a variable of the frame.
        int line = 0;
    };
    struct Frame {
        QString label; ///< Its number, or its ranks.
        replay::SourceLocation location;
        QString source = {};
        QVector<Value> values = {};
    };
    Kind kind = Kind::Message;
    QString text;
    QVector<Frame> frames = {};
    QStringList lines = {};
    /// The commands that show it in the debugger. There are none if only `explain` finds it.
    QStringList commands = {};
};

} // namespace stopline::explain
