#include "replay/agent/connection/agent_diagnostics.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/protocol/commands.h"

namespace stopline::agent {

namespace {

using diagnostics::joinText;

/// It leaves out the settings of a long history, which have a secret key.
std::string textOf(const messages::Config& config) {
    return joinText("config gate=", config.gate, " threshold=", config.threshold,
                    " incarnation=", config.incarnation, " library=", config.libraryDirectory,
                    " gdb=", config.gdb, " outage=", config.outageSeconds, " mapdir=", config.mapDirectory,
                    " keep=", config.keepBytes, " randomize=", config.randomizesAddresses,
                    " noted=", config.alsoNoted, " files=", config.files, " remote=", config.isRemote,
                    " jitter=", config.jitter, " defer=", config.defersGdb, " races=", config.findsRaces,
                    " record=", config.records, " data=", config.data.use,
                    " interval=", config.data.intervalNs, " every=", config.data.everyEvents,
                    " memory=", config.data.memoryBytes, " disk=", config.data.diskBytes,
                    " logdir=", config.data.directory, " last=", config.data.lastNs,
                    " nan=", config.data.holdsAtNan, " images=", config.data.images);
}

std::string textOf(const messages::State& state) {
    return joinText("state pid=", state.pid, " state=", state.state, " event=", state.progress.event,
                    " inside=", state.progress.insideCall, " poll=", state.progress.pollOpen,
                    " calls=", state.progress.loggedCalls, " incall=", state.progress.inLoggedCall,
                    " hold=", state.inHold, " reason=", state.reason, " code=", state.code,
                    " gate=", state.atGate, " mpi=", state.mpiLinked, " world=", state.worldRank,
                    " size=", state.worldSize, " alive=", state.alive, " exit=", state.waitStatus,
                    " withjob=", state.endedWithJob, " retired=", state.retired, " gdb=", state.gdbPid,
                    " gdbloss=", state.gdbLoss, " gdboutdated=", state.gdbOutdated,
                    " provisional=", state.provisional, " former=", state.formerProcesses,
                    " background=", state.background, " recordingoff=", state.recordingOff);
}

std::string textOf(const messages::LogState& log) {
    return joinText("rewind limit=", log.limit, " refusal=", log.refusal, " error=", log.diskError,
                    " logdir=", log.directory, " logbytes=", log.logBytes, " memory=", log.memoryBudget,
                    " disk=", log.diskBudget, " replays=", log.replayBytes, " hazard=", log.forkHazard,
                    " shadowfailure=", log.shadowFailure, " ended=", log.alone.ended, " why=", log.alone.why,
                    " since=", log.alone.differsSince, " differs=", log.alone.difference);
}

std::string textOf(const FaultText& fault) {
    return joinText("fault code=", fault.code, " text=", fault.text, " remedy=", fault.remedy);
}

/// Arguments are logged only where they are listed here. A request to save a rank has a secret key.
std::string textOf(const Command& command) {
    using namespace commands;
    std::string arguments;
    command.dispatch(
        [&](SetThreshold threshold) { arguments = joinText(" ", threshold.event); },
        [&](MarkStop stop) { arguments = joinText(" ", stop.number, " ", stop.worker); },
        [&](HoldAtCall hold) { arguments = joinText(" ", hold.call); },
        [&](PlanShadow shadow) { arguments = joinText(" ", shadow.event, " ", shadow.onlyForLongGaps); },
        [&](Regenerate sends) { arguments = joinText(" ", sends.from, " ", sends.to); });
    return "command do=" + command.name() + arguments;
}

/// Returns false if the body has another type.
template <typename Message>
bool logAs(const char* direction, std::string_view body) {
    const std::optional<Message> message = wire::decode<Message>(body);
    if (message) {
        STOPLINE_LOG(direction, " ", textOf(*message));
    }
    return message.has_value();
}

} // namespace

void connectDiagnostics(Connection& window, const messages::Config& config) {
    diagnostics::setAssertionHandler([&window](const std::string& text) {
        window.send(FaultText{.code = "assertion", .text = text, .remedy = "Please report this bug."});
        window.flushFor(2000);
    });
    if (config.sendsLog) {
        diagnostics::setLogSink([&window](std::string_view source, std::string_view text) {
            window.send(Channel::Log, diagnostics::encodeLogLine(source, text));
        });
    }
}

void logFrame(const char* direction, Channel channel, std::string_view body) {
    if (!diagnostics::logIsOn) {
        return;
    }
    switch (channel) {
    case Channel::Config:
        logAs<messages::Config>(direction, body);
        break;
    case Channel::State:
        logAs<messages::State>(direction, body);
        break;
    case Channel::Fault:
        logAs<FaultText>(direction, body);
        break;
    case Channel::Command:
    case Channel::Rewind:
        if (!logAs<Command>(direction, body)) {
            logAs<messages::LogState>(direction, body);
        }
        break;
    default:
        break;
    }
}

} // namespace stopline::agent
