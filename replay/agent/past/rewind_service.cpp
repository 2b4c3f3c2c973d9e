#include "replay/agent/past/rewind_service.h"

#include "replay/agent/images/image_restorer.h"
#include "replay/protocol/wire.h"

#include <algorithm>
#include <utility>

namespace stopline::agent {

namespace {

std::unique_ptr<RecorderService> recorderFor(LoggedRank& rank, const messages::Config& config) {
    const bool canBeSaved = rank.use == DataUse::Rewind || rank.use == DataUse::Recent;
    return canBeSaved ? std::make_unique<RecorderService>(rank, config) : nullptr;
}

} // namespace

std::unique_ptr<RewindService> RewindService::create(Connection& window, Mapping& mapping,
                                                     const messages::Config& config,
                                                     const sigset_t& signalMask) {
    auto control =
        config.data.use != DataUse::Off ? std::make_unique<LoggedRank::Control>("stopline-data") : nullptr;
    if (control && !control->valid() && errno == EFBIG) {
        window.send(FaultText{.code = "data-log",
                              .text = "There is no data log, because `ulimit -f` forbids its buffer of " +
                                      std::to_string((sizeof(trace::DataControl) >> 20) + 1) + " MiB.",
                              .remedy = "The job goes on. Raise the limit for checkpoints and --data."});
    }
    if (!control || !control->valid()) {
        return nullptr;
    }
    const std::int32_t descriptor = control->descriptor();
    std::memcpy(reinterpret_cast<std::byte*>(&mapping.header()) + trace::kDataDescriptorOffset, &descriptor,
                sizeof descriptor);
    return std::unique_ptr<RewindService>(
        new RewindService(window, mapping, std::move(control), config, signalMask));
}

RewindService::RewindService(Connection& window, Mapping& mapping,
                             std::unique_ptr<LoggedRank::Control> control, const messages::Config& config,
                             const sigset_t& signalMask)
    : m_rank(window, mapping, std::move(control), config), m_replays(m_rank, config.gdb, signalMask),
      m_log(m_rank, config), m_recorder(recorderFor(m_rank, config)),
      m_budgets(m_rank, m_log, m_replays, m_recorder.get(), config) {
    if (m_rank.use == DataUse::Store) {
        m_upload.emplace(m_rank);
    }
    auto longHistory = wire::decode<history::RankSettings>(config.data.history);
    if (longHistory && m_recorder) {
        m_log.prepareForLongHistory();
        m_recorder->keepLongHistory(std::move(*longHistory));
    } else {
        m_budgets.start();
    }
}

RewindService::~RewindService() {
    m_rank.checkpoints.clear();
    m_rank.checkpoints.awaitEnds();
}

std::optional<FaultText> RewindService::restore(const messages::Config& config, pid_t& rank) {
    const RestoredRank restored =
        restoreRank(config, m_rank.control, m_rank.block->descriptor(), m_rank.files, m_rank.mapping);
    rank = restored.pid;
    if (restored.finalStop) {
        m_rank.sendData({DataHeader::Kind::FinalStop, 0}, wire::encode(*restored.finalStop));
    }
    return restored.fault;
}

void RewindService::notePreloaded(const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
        if (m_recorder) {
            m_recorder->flight().libraries().hold(path);
        }
    }
}

pid_t RewindService::anyCheckpoint() const {
    const std::vector<pid_t> checkpoints = m_rank.checkpoints.pids();
    return checkpoints.empty() ? 0 : checkpoints.back();
}

void RewindService::holdLibraries(pid_t live) {
    if (m_recorder) {
        m_recorder->flight().libraries().holdUsersCode(live);
    }
}

messages::Progress RewindService::progress() const {
    return {.loggedCalls = m_rank.files.end().calls, .inLoggedCall = m_rank.inCall() != 0};
}

void RewindService::update(Report report) {
    m_budgets.answerRoomQuestion();
    if (m_recorder) {
        m_recorder->flight().update();
    }
    // Read first, so that the debugger hears of a checkpoint before the answer that names it.
    std::vector<std::string> answers = m_replays.takeAnswers();
    m_digest.update(m_rank.window, m_rank.livePid());
    m_rank.files.spill();
    m_budgets.enforce();
    std::ranges::move(m_replays.verifier.receive(), std::back_inserter(answers));
    const bool keepsCheckpoints = !m_recorder || m_recorder->longHistory() == nullptr;
    m_shadows.follow(keepsCheckpoints);
    m_shadows.checkForEndlessLoops();
    m_replays.debugBuild.update(m_budgets.limits());
    m_shadows.advance();
    m_domino.update();
    m_report.send(answers.empty() ? report : Report::Exact);
    for (const std::string& answer : answers) {
        m_rank.window.send(Channel::Data, answer);
    }
    m_replays.past.update(m_output);
}

void RewindService::reaped(pid_t pid, int status) {
    m_rank.checkpoints.reaped(pid);
    m_replays.reaped(pid, status);
    m_digest.reaped(pid);
    if (m_recorder) {
        m_recorder->reaped(pid, status);
    }
    m_domino.reaped(pid, status);
}

void RewindService::handle(const Frame& frame, pid_t live) {
    if (frame.channel() == Channel::Rewind) {
        obey(Command::decode(frame.body), live);
    } else if (frame.channel() == Channel::Past) {
        m_past.handle(frame.body, live);
    } else if (frame.channel() == Channel::Data) {
        handleData(frame.body, live);
    } else if (frame.channel() == Channel::Pull) {
        update();
        if (m_upload) {
            m_upload->send();
        }
    }
}

void RewindService::obey(const Command& command, pid_t live) {
    using namespace commands;
    const bool isObeyed = command.dispatch(
        [&](MarkStop stop) {
            if (live > 0) {
                m_replays.verifier.cancel();
                m_replays.shadow.stop();
                m_rank.checkpoints.markStop(stop.number, live,
                                            m_rank.inCall() != 0 ? m_rank.files.end().calls + 1 : 0);
            }
        },
        [&](WarmUpGdb) { m_past.warmUpGdb(live); },
        [&](AnnounceMovers movers) { m_past.expectMovers(movers.count); },
        [&](PlanShadow shadow) {
            if (m_shadows.wants(shadow)) {
                m_replays.shadow.plan(shadow.event);
                m_shadows.advance();
            }
        },
        [&](ListMessages) {
            const std::vector<LoggedMessage> logged = m_rank.files.takeMessages();
            update(); // the debugger must know the checkpoints from which these messages can be regenerated
            m_budgets.pinCheckpoints();
            m_domino.sendMessageList(logged);
        },
        [&](CancelRegenerations) { m_domino.cancelRegenerations(); },
        [&](HoldAtCall hold) { m_rank.control.holdAtCall = hold.call; },
        [&](Regenerate sends) { m_domino.regenerate(sends); });
    if (!isObeyed && m_recorder) {
        m_recorder->obey(command, [this] { update(); });
    }
}

void RewindService::handleData(std::string_view body, pid_t live) {
    DataHeader header{};
    if (!takeDataHeader(body, header)) {
        return;
    }
    if (header.kind == DataHeader::Kind::Query) {
        m_queries.ask(header.value, body, live);
    } else if (header.kind == DataHeader::Kind::CancelQueries) {
        m_rank.control.cancelledQuery = header.value;
    } else {
        m_domino.handleData(header, body);
    }
}

} // namespace stopline::agent
