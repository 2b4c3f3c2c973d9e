#include "replay/debugger/session/over_time/loop_question.h"

#include "replay/model/summaries/call_reader.h"

namespace stopline::replay {

states::Question questionInLoop(const QString& expression, const StepLoop* loop) {
    states::Question question{.expression = expression.toStdString()};
    if (loop == nullptr) {
        return question;
    }
    question.loop = {
        .file = loop->place.file.toStdString(), .first = loop->place.line, .last = loop->lastLine};
    question.function = loop->place.function.toStdString();
    if (!loop->counter.isEmpty()) {
        question.integers.push_back(loop->counter.toStdString());
    }
    return question;
}

StepNumber lastBorderOf(const StepLoop& loop) {
    return loop.last() + (loop.exit ? 1 : 0);
}

std::optional<seek::Spot> spotOfBorder(const StepLoop& loop, StepNumber border, const Timeline& timeline) {
    if (const StepPass* pass = loop.find(border)) {
        return pass->head.spot;
    }
    if (!loop.exit || border != loop.last() + 1) {
        return std::nullopt;
    }
    if (loop.exit->spot || loop.exit->gap >= timeline.callCount(loop.rank)) {
        return loop.exit->spot;
    }
    return seek::Spot{.moment = {},
                      .event = beginEvent(timeline, {loop.rank, CallIndex{loop.exit->gap}}).value() - 1};
}

} // namespace stopline::replay
