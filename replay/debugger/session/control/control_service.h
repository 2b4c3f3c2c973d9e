#pragma once

#include "replay/debugger/session/api/control_api.h"
#include "replay/debugger/session/control/job_commands.h"
#include "replay/debugger/session/control/rewind_operation.h"
#include "replay/debugger/session/control/run_control.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/record/recording_opener.h"

namespace stopline::replay {

/// Implements ControlApi by forwarding to the parts that run the ranks. ControlSystem owns it.
class ControlService final : public ControlApi {
  public:
    ControlService(RecordingOpener& opener, const VerbRules& rules, RewindOperation& operation,
                   JobCommands& job, RunControl& runControl)
        : m_opener(opener), m_rules(rules), m_operation(operation), m_job(job), m_runControl(runControl) {}

    void run() override { m_job.run(); }
    void continueRun() override { m_runControl.continueRun(); }
    void pause() override { m_runControl.pause(); }
    void stepOver() override { m_runControl.stepOver(); }
    void stepInto() override { m_runControl.stepInto(); }
    void stepOut() override { m_runControl.stepOut(); }
    void stepInstruction(Verb how) override { m_runControl.stepInstruction(how); }
    void runTo(const QString& file, int line) override { m_runControl.runTo(file, line); }
    void kill() override { m_job.kill(); }
    void restart() override { m_job.restart(); }
    void replay() override { m_job.replay(); }
    CommandRefusal refusalOf(Verb verb) const override { return m_rules.refusalOf(verb); }
    QString operation() const override {
        const QString reading = m_opener.progress();
        return reading.isEmpty() ? m_operation.progress() : reading;
    }
    void cancel() override {
        m_opener.cancel();
        m_operation.cancel();
    }

  private:
    RecordingOpener& m_opener;
    const VerbRules& m_rules;
    RewindOperation& m_operation;
    JobCommands& m_job;
    RunControl& m_runControl;
};

} // namespace stopline::replay
