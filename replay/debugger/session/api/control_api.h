#pragma once

#include "replay/debugger/session/api/command_refusal.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::replay {

/// Runs the ranks forwards. Commands act on the focus, except those that start or end the job.
class ControlApi : public Interface {
  public:
    virtual void run() = 0;
    virtual void continueRun() = 0;
    virtual void pause() = 0;
    virtual void stepOver() = 0;
    virtual void stepInto() = 0;
    virtual void stepOut() = 0;
    /// `how` is Verb::StepInto or Verb::StepOver.
    virtual void stepInstruction(Verb how) = 0;
    virtual void runTo(const QString& file, int line) = 0;
    virtual void kill() = 0;
    /// Ends the job and makes a new recording.
    virtual void restart() = 0;
    /// Ends the job and executes the recording again from its start.
    virtual void replay() = 0;

    [[nodiscard]] virtual CommandRefusal refusalOf(Verb verb) const = 0;
    /// Returns the text of refusalOf(), which is empty if the verb can be used now.
    [[nodiscard]] QString whyNot(Verb verb) const { return refusalOf(verb).text; }
    /// The progress of the operation that cancel() would end; empty if there is none.
    [[nodiscard]] virtual QString operation() const = 0;
    virtual void cancel() = 0;
};

} // namespace stopline::replay
