#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/evaluated_value.h"

#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace stopline::replay {

/// Lets one gdb say for all ranks in the same scope that a name does not exist. Otherwise a typing mistake
/// would start a gdb for each rank. VariableInspector owns one for each job, which the tasks may outlive.
class UnknownNames {
  public:
    /// `question` names the scope and the expression. The first task for a question runs its `askGdb`. The
    /// others wait until that has ended or is cancelled, and run theirs unless the name is unknown.
    Task<EvaluatedValue> evaluate(const QString& question, Task<EvaluatedValue> askGdb);

  private:
    struct Question {
        bool answered = false;
        std::optional<Error> unknown;
        std::vector<std::function<void()>> waiting;
    };
    static Task<EvaluatedValue> askFirst(std::shared_ptr<Question> question, Task<EvaluatedValue> askGdb);
    static Task<EvaluatedValue> askLater(std::shared_ptr<Question> question, Task<EvaluatedValue> askGdb);

    std::map<QString, std::shared_ptr<Question>> m_questions;
};

} // namespace stopline::replay
