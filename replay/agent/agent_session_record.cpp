// The session of a rank that is recorded without gdb: the agent keeps out of its way.
#include "replay/agent/agent_session.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/process_use.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/live/fail_safe.h"
#include "replay/protocol/flight_protocol.h"
#include "replay/protocol/link_timeout.h"
#include "replay/protocol/trace_piece.h"

#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace stopline::agent {
namespace {

constexpr std::int64_t kGateSoonNs = 2'000'000'000;

} // namespace

std::optional<FaultText> Session::startRecorded(RankStart start, int& exitCode) {
    m_record = true;
    m_surveyor.emplace(m_config.data.use == DataUse::Recent);
    // However short it lives: where its code is must have been seen.
    m_mapping.header().gate.store(static_cast<std::uint32_t>(trace::Gate::Constructor));
    start.ownOutput = true;
    m_witness.emplace();
    StartedRank rank;
    if (auto problem = startRank(start, rank)) {
        exitCode = 126;
        return problem;
    }
    m_child = rank.pid;
    m_childFd = process::openPidfd(m_child);
    surviveOwnFaults();
    m_gateSoon = monotonicNs() + kGateSoonNs;
    // Whoever reads what the rank writes must see its end, and who feeds it that it has closed its input.
    const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    if (null >= 0) {
        for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
            ::dup2(null, fd);
        }
        ::close(null);
    }
    return std::nullopt;
}

/// The agent stands where the rank would, so its signals are meant for the rank. Most launchers signal the whole
/// process group, and then the rank has got the signal already.
void Session::passOn(int signal) {
    if (m_witness && !m_witness->alsoReached(m_child, signal).value_or(::getpgrp() == ::getpid()) && !m_childReaped) {
        ::kill(m_child, signal);
    }
}

/// Tells where the rank's code is, if that is new. Only the process that records is looked at.
void Session::sendModules() {
    if (!(m_record || m_setup.remote) || m_rankEnded) {
        return;
    }
    const std::uint64_t length = m_mapping.header().dictionaryLength.load(std::memory_order_acquire);
    const pid_t pid = m_mapping.header().pid.load(std::memory_order_acquire);
    if (pid <= 0 || (pid != m_child && !process::isDescendant(pid))) {
        return;
    }
    const std::string modules = m_modules.read(pid);
    if (modules.empty()) {
        return;
    }
    m_modulesLength = length;
    if (modules == m_modulesTold) {
        return;
    }
    m_modulesTold = modules;
    tellModules(modules);
}

/// A rank at its gate has all its code loaded that it was linked with.
void Session::letThroughGate() {
    trace::MappingHeader& header = m_mapping.header();
    if (!m_record || m_gateOpened ||
        header.state.load(std::memory_order_acquire) !=
            static_cast<std::uint32_t>(trace::RankState::AtGate)) {
        return;
    }
    sendModules();
    m_gateOpened = true;
    // No gate any more: nobody stops the rank before it ends either.
    header.gate.store(static_cast<std::uint32_t>(trace::Gate::None));
    obey(commands::OpenGate());
}

void Session::surviveOwnFaults() {
    const auto freeRank = [this] {
        m_mapping.header().gate.store(static_cast<std::uint32_t>(trace::Gate::None));
        process::storeAndWake(m_mapping.header().gateOpen, 1);
        if (m_rewind) {
            RankHolds::endHistory(m_rewind->control());
        }
    };
    const auto cleanUp = [this](int signal) {
        fault({kUnrecordedCode, "its agent has failed (" + std::string(::strsignal(signal)) + ")", "Please report this bug."});
        m_window.flushFor(2000);
        ::shutdown(m_window.fd(), SHUT_RDWR);
        m_rewind.reset(); // frees the checkpoints and the log
    };
    installFailSafe({.rank = m_child,
                     .launcher = m_setup.launcher,
                     .signalFd = m_setup.signalFd,
                     .freeRank = freeRank,
                     .passOn = [this](int signal) { passOn(signal); },
                     .reapedStatus = [this] { return m_childReaped ? m_childStatus : -1; },
                     .cleanUp = cleanUp});
}

/// The rank never waits for a recorder that cannot be reached.
void Session::followRecorder() {
    using State = Reconnection::State;
    const State before = std::exchange(m_link, m_setup.reconnection->update());
    m_recorderAwaited = m_link == State::Connected || m_link == State::Interrupted;
    if (m_link == State::Killed && m_leaving == Leaving::No) {
        m_leaving = Leaving::WindowGone;
    }
    if (!m_rewind || m_link == State::Killed) {
        return;
    }
    if (m_link != before && !m_recorderAwaited) { // a save may have been cut off
        Frame resume{.header = {}, .body = Command(flight::ResumeRequest()).encode()};
        resume.header.channel = static_cast<std::uint8_t>(Channel::Rewind);
        m_rewind->handle(resume, m_rankEnded ? 0 : rankPid());
    }
    if (m_link == State::Dismissed) {
        RankHolds::endHistory(m_rewind->control());
    } else {
        m_holds.lift(m_rewind->control(), !m_recorderAwaited);
    }
}

/// `body` is that of the next Trace frame. The recorder writes its blocks without decoding them.
void Session::sendSurvey(std::string_view body) {
    TraceHeader parts{};
    std::memcpy(&parts, body.data(), sizeof parts);
    const std::size_t startAt = body.size() - parts.startBytes;
    trace::TraceSurvey survey = m_surveyor->follow({.header = body.substr(sizeof parts, parts.headerBytes),
                                                    .dictionary = m_mapping.guard().dictionary(),
                                                    .blocks = body.substr(startAt - parts.blocksBytes, parts.blocksBytes),
                                                    .start = body.substr(startAt)});
    if (!survey.bookmarks.empty() || !survey.sites.empty()) {
        const TracePiece piece{.from = parts.blocksFrom,
                               .blocks = {},
                               .start = {},
                               .bookmarks = std::move(survey.bookmarks),
                               .sites = std::move(survey.sites)};
        m_window.send(Channel::Data, encodeData({DataHeader::Kind::Blocks, 0}, wire::encode(piece)));
    }
}

/// The flight recorder estimates the duration of a save from it.
void Session::tellRankSize() {
    constexpr std::int64_t kLookNs = 1'000'000'000;
    const std::int64_t now = monotonicNs();
    if (now < m_nextSizeLook || m_rankEnded || !m_window.open() ||
        m_config.data.use != DataUse::Recent) {
        return;
    }
    m_nextSizeLook = now + kLookNs;
    const std::uint64_t bytes = process::ProcessUse::of(rankPid()).privateBytes;
    if (std::max(bytes, m_toldBytes) - std::min(bytes, m_toldBytes) > m_toldBytes / 16) {
        m_toldBytes = bytes;
        m_window.send(Channel::Data, encodeData({DataHeader::Kind::RankSize, bytes}, {}));
    }
}

} // namespace stopline::agent
