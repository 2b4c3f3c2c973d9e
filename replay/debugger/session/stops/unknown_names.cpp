#include "replay/debugger/session/stops/unknown_names.h"

#include "gdbmi/base/tasks/task_group.h"

#include <QScopeGuard>
#include <QTimer>

namespace stopline::replay {

Task<EvaluatedValue> UnknownNames::evaluate(const QString& question, Task<EvaluatedValue> askGdb) {
    std::shared_ptr<Question>& state = m_questions[question];
    if (state) {
        return askLater(state, std::move(askGdb));
    }
    state = std::make_shared<Question>();
    return askFirst(state, std::move(askGdb));
}

Task<EvaluatedValue> UnknownNames::askFirst(std::shared_ptr<Question> question, Task<EvaluatedValue> askGdb) {
    // The others go on from the event loop. If this task is being cancelled, they may be next.
    const auto release = qScopeGuard([&question] {
        question->answered = true;
        QTimer::singleShot(0, [waiting = std::exchange(question->waiting, {})] {
            for (const auto& resume : waiting) {
                resume();
            }
        });
    });
    Result<EvaluatedValue> answer = co_await attempt(std::move(askGdb));
    if (!answer && answer.error().text.startsWith(u"No symbol")) {
        question->unknown = answer.error();
    }
    co_return std::move(answer);
}

Task<EvaluatedValue> UnknownNames::askLater(std::shared_ptr<Question> question, Task<EvaluatedValue> askGdb) {
    if (!question->answered) {
        Future<> turn;
        question->waiting.emplace_back(turn.handler());
        co_await turn;
    }
    if (question->unknown) {
        co_return *question->unknown;
    }
    co_return co_await askGdb;
}

} // namespace stopline::replay
