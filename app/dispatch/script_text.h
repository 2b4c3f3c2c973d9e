// A whole script. resources/docs/scripting.md describes the language.
#pragma once

#include "app/dispatch/script_line.h"

namespace stopline::app {

struct ScriptError {
    int line = 0;
    QString text;
    ErrorCode code = ErrorCode::Unavailable;
};

struct Script {
    QVector<ScriptLine> lines;
    QVector<ScriptError> errors; ///< A script that has errors is not started.
    bool inBlock = false;        ///< It is true if the last error is a missing "end".
};

/// A script file is UTF-8, unless its byte order mark says otherwise.
[[nodiscard]] QString decodeScript(const QByteArray& bytes);

/// Unless `inWindow`, verbs that need the window are errors.
[[nodiscard]] Script parseScript(const Registry& registry, const QString& text, bool inWindow,
                                 VerbHelp help = VerbHelp::BatchOption);

} // namespace stopline::app
