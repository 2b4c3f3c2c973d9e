#include "replay/debugger/session/language/python_console.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

void consoleInPython(FrameContext in, const QString& command,
                     const std::function<void(const Language::Handler<QString>&)>& runInGdb,
                     const Language::Handler<QString>& handler) {
    const auto explained = [handler](Result<QString> output) {
        if (!output && output.error().text.startsWith(u"No symbol ")) {
            output = Error{output.error().code,
                           u"gdb's own commands do not see Python variables. Use `print EXPRESSION`."_s};
        }
        handler(output);
    };
    pythonLanguage().locate(in, "console.answer", {command}, [=](const Result<QJsonValue>& answer) {
        if (answer && answer.value().isNull()) {
            runInGdb(explained);
        } else {
            handler(answer ? Result<QString>(answer.value().toString()) : answer.error());
        }
    });
}

} // namespace stopline::replay
