#include "replay/agent/past/past_session.h"

#include "gdbmi/base/process/shared_block.h"
#include "gdbmi/base/process/threads.h"
#include "replay/agent/live/gdb_watch.h"
#include "replay/agent/live/rank_rescue.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/control/other_contents.h"

#include <utility>

namespace stopline::agent {

namespace {

constexpr const char* kLostGdb = "lost the gdb of its past process";

void sendOperators(Connection& window, const trace::TrustControl& control) {
    for (const std::uint64_t function : control.operators) {
        if (function != 0) {
            const trust::Report report{trust::Report::Source::PastProcess,
                                       {trust::Sign::Operator, {}, 0, function + 1}};
            window.send(Channel::Data, encodeData({DataHeader::Kind::Trust, 0}, wire::encode(report)));
        }
    }
}

} // namespace

PastSession::PastSession(Connection& window, std::uint32_t number, PastGdb& gdb,
                         std::unique_ptr<ReplayProcess> process, PastWay way)
    : m_window(window), m_number(number), m_gdb(gdb), m_process(std::move(process)), m_way(way) {}

/// If a process dies while gdb steps over a breakpoint, that gdb aborts at its next attach.
PastSession::~PastSession() {
    const bool mayBeStepping = m_isResumed && m_process->ended() == trace::PastEnd::None;
    m_process.reset();
    if (mayBeStepping) {
        m_gdb.stop();
    }
}

void PastSession::send(Channel channel, std::string_view body) {
    m_window.send(Channel::Past, encodeFrame(channel, {0, 0, m_number}, body));
}

void PastSession::handle(const Frame& frame) {
    if (frame.channel() == Channel::Mi) {
        if (classifyCommand(frame.body).kind == MiCommandKind::Attach) {
            m_attachAsked = true;
            watchGdb(m_gdb.pid(), m_process->pid());
        }
        m_commands.append(frame.body, [this](std::string_view line) {
            m_isResumed = m_isResumed || classifyCommand(line).kind == MiCommandKind::Resume;
        });
        m_gdb.send(frame.body);
    } else if (frame.channel() == Channel::Command) {
        obey(Command::decode(frame.body));
    } else if (frame.channel() == Channel::Pull) {
        TraceHeader answer{};
        answer.id = wire::decode<messages::Pull>(frame.body).value_or(messages::Pull()).id;
        answer.headerBytes = sizeof(trace::MappingHeader);
        send(Channel::Trace,
             std::string(reinterpret_cast<const char*>(&answer), sizeof answer)
                 .append(reinterpret_cast<const char*>(&m_process->header()), answer.headerBytes));
    }
}

void PastSession::obey(const Command& command) {
    using namespace commands;
    command.dispatch(
        [&](SetThreshold threshold) { m_process->header().threshold = threshold.event; },
        [&](Release) { process::storeAndWake(m_process->header().release, 1); },
        [&](Stop) {
            if (m_process->pid() > 0) {
                process::signalThread(m_process->pid(), m_process->pid(), SIGSTOP);
            }
        },
        [&](CheckStuckGdb check) { m_stuckGdb.check(m_gdb.pid(), m_process->pid(), check.isFirst); },
        [&](RestartGdb restart) {
            if (restart.resumesRank) {
                m_process->fail(kLostGdb); // it was still on its way to its place
            }
        },
        [&](Poll) { m_lastState.clear(); });
}

void PastSession::onGdbEnded(int status) {
    if (std::exchange(m_attachAsked, false) && m_process->pid() > 0 &&
        rescueFromDeadGdb(m_process->pid(), true).empty()) {
        m_gdbLoss = m_stuckGdb.takeEndText(status);
    } else {
        m_process->fail(kLostGdb);
    }
}

/// Threads that have ended by now show in the data log.
void PastSession::reportThreads() {
    if (!m_hasThreads && m_process->pid() > 0 &&
        (m_logHasThreads || process::threadsOf(m_process->pid()).size() > 1)) {
        m_hasThreads = true;
        const trust::Report report{.source = trust::Report::Source::PastProcess, .hasThreads = true};
        m_window.send(Channel::Data, encodeData({DataHeader::Kind::Trust, 0}, wire::encode(report)));
    }
}

void PastSession::update(const OutputCopy& liveOutput) {
    constexpr std::int64_t kCheckIntervalNs = 100'000'000;
    const std::string output = m_gdb.receive();
    m_output.append(output, [this](std::string_view line) {
        m_isResumed = line.starts_with("*running") ||
                      (m_isResumed && classifyOutput(line).kind != MiOutputKind::Stopped);
    });
    if (m_attachAsked && !m_gdbLoss.empty() && process::tracerOf(m_process->pid()) != 0) {
        m_gdbLoss.clear();
    }
    const bool checks = m_gdbLoss.empty() && monotonicNs() > m_lastCheck + kCheckIntervalNs;
    if (checks) {
        m_lastCheck = monotonicNs();
        m_process->checkProgress();
    }
    if (m_errors && (checks || !output.empty()) && !m_errors->take(m_process->pid()).empty()) {
        const std::optional<CheckMessage> message = m_errors->lastWords();
        m_report = message ? message->tool + ": " + message->text : "";
    }
    const trace::MappingHeader& header = m_process->header();
    const trace::ReplayControl& replay = m_process->replay();
    if (header.inHold.load() != 0 && !std::exchange(m_hasArrived, true)) {
        liveOutput.check(*m_process); // it may wait here without a gdb
    }
    if (output.find("*stopped") != std::string::npos) {
        liveOutput.check(*m_process);
        // The library does not notice that the user runs on from a restored stop.
        if (m_way == PastWay::Stop && replay.interactive.load() != 0 && replay.nearAssignment.load() != 0) {
            m_process->noteDifference(trace::kLacksAssignment);
        }
    }
    trace::PastEnd ended = m_process->ended();
    // When gdb dies, the process can run to the end of its log before the agent hears of that.
    const bool hasHeld = header.stopCount.load() != trace::kMaxStops;
    if (ended == trace::PastEnd::Present && hasHeld && m_process->pid() > 0 && m_gdbLoss.empty() &&
        process::tracerOf(m_process->pid()) == 0) {
        m_process->replay().ended = trace::PastEnd::None;
        m_process->fail(kLostGdb);
        ended = trace::PastEnd::Failed;
    }
    if (ended == trace::PastEnd::Present && m_workers && m_workers->remain(m_process->pid())) {
        ended = trace::PastEnd::None;
    }
    messages::State message = messages::stateOf(header);
    message.pid = header.pid.load();
    message.alive = true; // until the debugger discards it: its end is not the end of the rank
    message.gdbPid = std::max(m_gdb.pid(), 0);
    message.gdbLoss = m_gdbLoss;
    message.replay = {.way = m_way,
                      .missing = replay.awaited & ~trace::kIsRegenerated,
                      .ended = ended,
                      .why = ended == trace::PastEnd::None ? "" : reasonOf(replay),
                      .origin = replay.verify.origin.load(),
                      .isUntouched = replay.verify.untouched.load() != 0 && replay.interactive.load() == 0,
                      .report = m_report};
    const auto difference = m_process->difference();
    if (difference) {
        message.replay.differsSince = difference->event;
        message.replay.difference = difference->cause;
    }
    std::string state = wire::encode(message);
    if (difference && state != m_lastState) {
        m_window.send(Channel::Data,
                      encodeData({DataHeader::Kind::Trust, 0}, wire::encode(m_process->trustReport())));
    }
    if (state != m_lastState || output.find("*stopped") != std::string::npos) {
        sendOperators(m_window, m_process->trustControl());
        reportThreads();
    }
    message.progress = {.event = header.eventCount.load(),
                        .pollOpen = header.pollOpen.load() != 0,
                        .loggedCalls = replay.calls.load(),
                        .inLoggedCall = replay.inCall.load() != 0};
    std::string progress = wire::encode(message.progress);
    if (state != m_lastState || (progress != m_lastProgress && (checks || !output.empty()))) {
        send(Channel::State, wire::encode(message));
        m_lastState = std::move(state);
        m_lastProgress = std::move(progress);
    }
    if (!output.empty()) {
        send(Channel::Mi, output);
    }
}

} // namespace stopline::agent
