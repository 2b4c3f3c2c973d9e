#include "replay/debugger/session/api/inspector_api.h"

#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

Task<EvaluatedValue> InspectorApi::peek(RankId rank, QString function, QString expression) {
    const FrameId frame = co_await findFrame(rank, function);
    co_return co_await evaluate(rank, frame, expression);
}

Task<FrameId> InspectorApi::findFrame(RankId rank, QString function) {
    FrameId found;
    if (function.isEmpty()) {
        co_return found;
    }
    const std::optional<mi::Frame> selected = selectedFrame(rank);
    const Result<QVector<mi::Frame>> frames = co_await attempt(stack(rank));
    if (!frames) {
        co_return found;
    }
    for (const mi::Frame& frame : frames.value()) {
        if (frame.function == function && (found.level < 0 || (selected && FrameId(frame) == *selected))) {
            found = frame;
        }
    }
    co_return found;
}

Task<EvaluatedValue> InspectorApi::print(RankId rank, FrameId frame, const QString& expression) {
    return languageOf(frame).isAssignment(expression) ? assign(rank, frame, expression)
                                                      : evaluate(rank, frame, expression);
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
