// Waiting for the session's operations: moves, searches and the reading of a recording.
#pragma once

#include "app/dispatch/context.h"
#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Returns why the session's rules do not allow the verb now. It serves as Command::whyNot.
template <replay::Verb kVerb>
QString whyNotVerb(const Context& c) {
    return c.session.control().whyNot(kVerb);
}

/// Cancels the operation under way, or else pauses the focus.
void interruptJob(replay::Uses<replay::ControlApi> session);

/// Receives the end of the operation that is requested next, and reports its progress as the command's. The
/// handler owns it. result() may be called only after finished() has returned true.
class OperationWatch : public QObject {
  public:
    explicit OperationWatch(Context& c);
    [[nodiscard]] bool finished() const { return m_result.has_value(); }
    [[nodiscard]] bool failed() const { return m_result && !*m_result; }
    /// Returns the session's sentence about the outcome.
    [[nodiscard]] const Result<QString>& result() const {
        STOPLINE_ASSERT(finished(), "an operation has no result before its end");
        return *m_result;
    }

  private:
    std::optional<Result<QString>> m_result;
};

/// Calls `request`, and gives the sentence with which its operation ends. Cancelling the command cancels it.
Task<QString> performOperation(Context& c, std::function<void()> request);
/// Does the same for a move of the ranks. It prints the sentence, and puts the ranks into the data.
Task<> performMove(Context& c, std::function<void()> request);
/// Waits for the search of the past that has `begun`, and for the move to its result.
Task<> awaitSearch(Context& c, Status begun);
/// Waits for a search whose failure is no error of the command.
Task<> awaitEndOfSearch(Context& c);

} // namespace stopline::app
