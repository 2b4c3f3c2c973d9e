#pragma once

#include "gdbmi/base/tasks/task.h"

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
    Task<QString> evaluate(const QString& question, Task<QString> askGdb);

  private:
    struct Question {
        bool answered = false;
        std::optional<Error> unknown;
        std::vector<std::function<void()>> waiting;
    };
    static Task<QString> askFirst(std::shared_ptr<Question> question, Task<QString> askGdb);
    static Task<QString> askLater(std::shared_ptr<Question> question, Task<QString> askGdb);

    std::map<QString, std::shared_ptr<Question>> m_questions;
};

} // namespace stopline::replay
