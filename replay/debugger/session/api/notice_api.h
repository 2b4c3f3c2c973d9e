#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// A yes-or-no question in plain text. The default answer is no.
struct Question {
    QString title;
    QString text;
    QString acceptLabel; ///< It names the action, as in "Re-execute".
    /// It guards against a slip of the hand. A script or an assistant needs no consent for the action.
    bool onlyForPeople = false;
};

/// Messages and questions for the user.
class NoticeApi : public Interface {
  public:
    using Answer = std::function<void(bool yes)>;
    /// Shows a question and answers once, from the event loop.
    using Asker = std::function<void(const Question&, const Answer&)>;

    virtual void say(Severity severity, const QString& text, const QString& remedy = {}) = 0;
    /// A front end without a user sets no asker.
    virtual void setAsker(Asker asker) = 0;
};

} // namespace stopline::replay
