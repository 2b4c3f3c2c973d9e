#include "replay/debugger/session/stops/unknown_names.h"

#include <QPointer>

namespace stopline::replay {

void UnknownNames::evaluate(const QString& question, const QObject& process, const AskGdb& askGdb,
                            const ResultHandler<QString>& handler) {
    if (const auto [known, isFirst] = m_questions.try_emplace(question); !isFirst) {
        known->second.waiting.emplace_back(askGdb, handler);
        if (known->second.answered) {
            passOn(question);
        }
        return;
    }
    // A process that is deleted drops its handlers.
    connect(
        &process, &QObject::destroyed, this, [this, question] { passOn(question); }, Qt::QueuedConnection);
    askGdb([self = QPointer(this), question, handler](const Result<QString>& answer) {
        if (self) {
            if (!answer && answer.error().text.startsWith(u"No symbol")) {
                self->m_questions[question].unknown = answer.error();
            }
            self->passOn(question);
        }
        handler(answer);
    });
}

void UnknownNames::passOn(const QString& question) {
    Question& state = m_questions[question];
    state.answered = true;
    const std::optional<Error> unknown = state.unknown;
    for (const auto& [askGdb, handler] : std::exchange(state.waiting, {})) {
        unknown ? handler(*unknown) : askGdb(handler);
    }
}

} // namespace stopline::replay
