#include "replay/debugger/job/rank_stepper.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_process.h"

namespace stopline::replay {

namespace {

constexpr int kStepFrames = 256;

using StepStack = Result<QVector<mi::Frame>>;

/// The command with which gdb begins a step. Step Out has none that could be repeated.
std::optional<mi::Resume> repeatedCommandOf(Verb how) {
    if (how == Verb::StepOver) {
        return mi::Resume::Next;
    }
    if (how == Verb::StepInto) {
        return mi::Resume::Step;
    }
    return std::nullopt;
}

/// The depth of the frame at this level, counted from the outermost one.
FrameId depthOfLevel(const StepStack& frames, int level) {
    return {frames ? int(frames.value().size()) - level : 0, LanguageId::Unknown};
}

/// The level of the outermost real call below the user's frame, or a negative one if there is none. gdb would
/// finish an inlined call by single steps, which end at the first instruction without a line.
int calledLevel(const QVector<mi::Frame>& frames, const mi::Frame& user) {
    int called = user.level - 1;
    while (called >= 0 && isPassedFrame(frames[called]) && frames[called].address == user.address) {
        --called;
    }
    return called;
}

} // namespace

RankStepper::RankStepper(RankProcess& process, Driver driver)
    : m_process(process), m_driver(std::move(driver)), m_statements(process),
      m_byBreakpoints(process, m_statements) {}

void RankStepper::openGate() const {
    if (m_process.link()->status().atGate) {
        m_process.link()->openGate();
    }
}

void RankStepper::step(Verb how) {
    STOPLINE_ASSERT(m_process.stopped(), "a step begins at a stop");
    const std::optional<mi::Resume> command = repeatedCommandOf(how);
    m_begin.byInstruction = false;
    m_byBreakpoints.reset();
    m_statements.beginStep(command, m_process.view().location.line);
    m_process.showRunning();
    if (how == Verb::StepInto && m_statements.enterInlinedCall()) {
        m_driver.stopAgain();
    } else if (command) {
        stepInUserFrame(*command);
    } else {
        stepOut();
    }
}

void RankStepper::stepInUserFrame(mi::Resume how) {
    readSourceStack(&m_process, m_process.thread(), kStepFrames, [this, how](const StepStack& frames) {
        if (m_process.ended()) {
            return;
        }
        const mi::Frame* user = frames ? m_statements.takeStepFrame(frames.value()) : nullptr;
        if (user != nullptr && user->interpreted) {
            stepInPython(m_process, how == mi::Resume::Next ? Verb::StepOver : Verb::StepInto, 0,
                         m_begin.depth);
            return;
        }
        m_begin.depth = depthOfLevel(frames, user != nullptr ? std::max(user->level, 0) : 0);
        openGate();
        if (user == nullptr) {
            resume(how);
            return;
        }
        m_begin.callLine = user->line;
        int called = calledLevel(frames.value(), *user);
        if (called < 0 && user->level > 0 && m_statements.finishesInlined(*user)) {
            called = user->level - 1;
        }
        const auto resumeAndGoOn = [this, how](mi::Resume first, int level) {
            m_afterCall = how;
            resume(first, level);
        };
        const auto stepByGdb = [this, how, called, resumeAndGoOn] {
            if (called >= 0) {
                resumeAndGoOn(mi::Resume::Finish, called);
            } else {
                resume(how);
            }
        };
        if (how == mi::Resume::Next) {
            m_byBreakpoints.begin(*user, BreakpointStep::Kind::Over, resumeAndGoOn, stepByGdb);
        } else if (user->level == 0) {
            m_byBreakpoints.begin(*user, BreakpointStep::Kind::Into, resumeAndGoOn, stepByGdb);
        } else {
            stepByGdb();
        }
    });
}

void RankStepper::stepOut() {
    readSourceStack(&m_process, m_process.thread(), kStepFrames, [this](const StepStack& frames) {
        if (m_process.ended()) {
            return;
        }
        const mi::Frame* user = frames ? innermostUserFrame(frames.value()) : nullptr;
        if (user != nullptr && user->interpreted) {
            stepInPython(m_process, Verb::StepOut, 0, m_begin.depth);
            return;
        }
        const int level = user != nullptr ? user->level : 0;
        m_begin.depth = depthOfLevel(frames, level);
        m_byBreakpoints.begin(user != nullptr ? *user : mi::Frame(), BreakpointStep::Kind::Out,
                              m_driver.resume, [this, level] { resume(mi::Resume::Finish, level); });
    });
}

void RankStepper::stepInstruction(Verb how) {
    STOPLINE_ASSERT(m_process.stopped(), "a step begins at a stop");
    m_begin.byInstruction = true;
    m_statements.beginStep(std::nullopt, m_process.view().location.line);
    m_process.showRunning();
    m_process.gdb()->stack(m_process.thread(), kStepFrames, [this, how](const StepStack& frames) {
        if (m_process.ended()) {
            return;
        }
        const mi::Frame* user = frames ? innermostUserFrame(frames.value()) : nullptr;
        const bool inLibrary = user != nullptr && user->address != frames.value().first().address;
        m_begin.depth = depthOfLevel(frames, inLibrary ? user->level : 0);
        openGate();
        if (inLibrary) {
            resume(mi::Resume::Finish, user->level - 1);
        } else {
            resume(how == Verb::StepOver ? mi::Resume::NextInstruction : mi::Resume::StepInstruction);
        }
    });
}

void RankStepper::finishStepOf(const RankStepper& other, Verb how) {
    const Begin begun = other.m_begin;
    m_begin.byInstruction = begun.byInstruction;
    m_statements.beginStep(begun.byInstruction ? std::nullopt : repeatedCommandOf(how), begun.callLine);
    if (begun.depth.interpreted() && begun.depth.level > 0) {
        stepInPython(m_process, how, begun.depth.level, m_begin.depth);
        return;
    }
    if (how == Verb::StepInto && !begun.byInstruction) {
        stepInUserFrame(mi::Resume::Step);
        return;
    }
    m_begin.callLine = begun.callLine;
    m_process.gdb()->stack(m_process.thread(), kStepFrames, [this, how, begun](const StepStack& frames) {
        if (m_process.ended()) {
            return;
        }
        const int level = frames ? int(frames.value().size()) - begun.depth.level : 0;
        const bool leaves = how == Verb::StepOut;
        if (m_begin.byInstruction && level > 0) {
            resume(mi::Resume::Finish, level - 1);
        } else if (m_begin.byInstruction) {
            resume(mi::Resume::NextInstruction);
        } else if (level < 0 || (level == 0 && (!leaves || !frames))) {
            stepInUserFrame(mi::Resume::Next);
        } else {
            if (!leaves) {
                m_afterCall = mi::Resume::Next;
            }
            m_byBreakpoints.begin(
                frames.value().value(level), leaves ? BreakpointStep::Kind::Out : BreakpointStep::Kind::Over,
                m_driver.resume,
                [this, finished = leaves ? level : level - 1] { resume(mi::Resume::Finish, finished); });
        }
    });
}

void RankStepper::continueAfterCall(const mi::Frame& frame, const std::function<void()>& endStep) {
    STOPLINE_ASSERT(m_afterCall.has_value(), "a call was being finished");
    const mi::Resume next = std::exchange(m_afterCall, std::nullopt).value_or(mi::Resume::Next);
    if (frame.line == m_begin.callLine || frame.line == 0) {
        resume(next);
        return;
    }
    // If the call was the last thing on its line, the process stands at the very start of the next one.
    const QString address = QStringLiteral("0x%1").arg(frame.address, 0, 16);
    const auto decide = [this, address, next, endStep](const Result<QString>& text) {
        if (m_process.ended()) {
            return;
        }
        if (text && text.value().contains(QStringLiteral("starts at address %1 ").arg(address))) {
            endStep();
        } else {
            resume(next);
        }
    };
    m_process.gdb()->console(QStringLiteral("info line *%1").arg(address), decide);
}

bool RankStepper::continueToStatement(const mi::Frame& frame) {
    const StatementFrames::Onward onward = m_statements.afterStep(frame);
    const mi::Resume how = m_statements.step().value_or(mi::Resume::Next);
    if (onward == StatementFrames::Onward::Repeat) {
        resume(how);
    } else if (onward == StatementFrames::Onward::Leave) {
        stepInUserFrame(how);
    }
    return onward != StatementFrames::Onward::Stop;
}

void RankStepper::stopAtBreakpoints(const mi::StopEvent& event) {
    m_byBreakpoints.end(event, [this](const mi::StopEvent& stop, bool abandoned) {
        if (!abandoned) {
            m_driver.handleStop(stop);
            return;
        }
        m_afterCall.reset();
        m_driver.useThread(stop.threadId);
        if (m_statements.step() == mi::Resume::Step) {
            finishStepOf(*this, Verb::StepInto);
        } else {
            finishStepOf(*this, m_statements.step() ? Verb::StepOver : Verb::StepOut);
        }
    });
}

void RankStepper::removeBreakpoints(const mi::StopEvent& event) {
    if (m_byBreakpoints.hasBreakpoints()) {
        m_byBreakpoints.end(event, [](const mi::StopEvent&, bool) {});
    }
}

} // namespace stopline::replay
