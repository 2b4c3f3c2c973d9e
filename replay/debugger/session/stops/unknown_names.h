#pragma once

#include "replay/debugger/session/api/session_types.h"

#include <QObject>

#include <map>

namespace stopline::replay {

/// Lets one gdb say for all ranks in the same scope that a name does not exist. Otherwise a typing mistake
/// would start a gdb for each rank.
class UnknownNames : public QObject {
  public:
    using AskGdb = std::function<void(const ResultHandler<QString>&)>;

    /// `question` names the scope and the expression. `process` owns the gdb that `askGdb` asks.
    void evaluate(const QString& question, const QObject& process, const AskGdb& askGdb,
                  const ResultHandler<QString>& handler);

  private:
    struct Question {
        bool answered = false;
        std::optional<Error> unknown;
        std::vector<std::pair<AskGdb, ResultHandler<QString>>> waiting;
    };
    void passOn(const QString& question);

    std::map<QString, Question> m_questions;
};

} // namespace stopline::replay
