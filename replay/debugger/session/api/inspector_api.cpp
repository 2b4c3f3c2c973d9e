#include "replay/debugger/session/api/inspector_api.h"

#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

void InspectorApi::peek(RankId /*rank*/, const QString& /*function*/, const QString& /*expression*/,
                        const ResultHandler<QString>& handler,
                        const std::function<void(const ResultHandler<QString>&)>& askGdb) {
    askGdb(handler);
}

void InspectorApi::print(RankId rank, FrameId frame, const QString& expression,
                         const ResultHandler<QString>& handler) {
    if (languageOf(frame).isAssignment(expression)) {
        assign(rank, frame, expression, handler);
    } else {
        evaluate(rank, frame, expression, handler);
    }
}

FrameId currentFrame(const InspectorApi& inspector, const RankView& rank) {
    const FrameId user = FrameId::fromNumber(rank.userFrame);
    const FrameId byFile(user.level, languageOfFile(rank.location.file));
    const auto selected = inspector.selectedFrame(rank.rank);
    if (selected) {
        return *selected;
    }
    return byFile == user ? byFile : user;
}

} // namespace stopline::replay
