#include "replay/debugger/job/recorder/flight_recorder.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/describe/end_words.h"
#include "replay/model/describe/signals.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/save_records.h"
#include "replay/model/timeline/waits/rank_end.h"
#include "replay/protocol/checkpoint_image.h"
#include "replay/protocol/flight_protocol.h"
#include "replay/protocol/link_timeout.h"
#include "tracelib/format/control/recorder_holds.h"

#include <csignal>
#include <sys/wait.h>

namespace stopline::replay {

using namespace std::chrono_literals;

FlightRecorder::FlightRecorder(FlightOptions options, FlightFile file)
    : m_options(std::move(options)), m_file(std::move(file)), m_programs(m_options.programBytes) {
    m_outputDelay.setSingleShot(true);
    m_outputDelay.callOnTimeout(this, &FlightRecorder::release);
    connect(&m_timeLimit, &TimeLimit::approaches, this,
            [this](qint64 seconds) { saveNow(tr("The job's time limit is in %1 s").arg(seconds)); });
    if (m_options.history.budgetBytes != 0) {
        m_history = std::make_unique<HistoryKeeper>(m_options.history);
        connect(m_history.get(), &HistoryKeeper::said, this, &FlightRecorder::said);
    }
}

void FlightRecorder::relayOutputOf(QProcess& launcher) {
    m_output = std::make_unique<OutputRelay>(launcher, m_options.savePattern);
    connect(m_output.get(), &OutputRelay::said, this, &FlightRecorder::said);
    connect(m_output.get(), &OutputRelay::needsRoom, this, &FlightRecorder::needsRoom);
    if (m_history) {
        connect(m_output.get(), &OutputRelay::needsRoom, m_history.get(), &HistoryKeeper::giveRoomOn,
                Qt::DirectConnection);
    }
    connect(m_output.get(), &OutputRelay::matched, this, [this] {
        const Request matched{.cause = tr("A line of the output has matched --save-on-output"),
                              .stopping = flight::Stopping::WithoutHistory};
        if (saving() && !m_next) {
            m_next = matched;
        } else {
            request(matched);
        }
    });
}

void FlightRecorder::setFileStore(const files::Store& store) {
    m_output->setFileStore(store);
    if (m_history) {
        m_history->setFileStore(store);
    }
}

void FlightRecorder::onJobOver() {
    if (m_hasSaved || m_history) {
        storeOutput();
    }
    if (!m_history) {
        return;
    }
    const auto add = [this](ChunkType type, std::string_view bytes, std::uint64_t position) {
        return m_file.add(type, RankId(-1), bytes, position);
    };
    QStringList remarks = m_programs.storeCode(add);
    remarks << m_programs.storeSources(add);
    for (const QString& remark : remarks << m_programs.storeLibraries(add)) {
        emit said(remark);
    }
}

void FlightRecorder::storeOutput() {
    if (const QByteArray tail = m_output ? m_output->tail() : QByteArray(); !tail.isEmpty()) {
        m_file.add(ChunkType::Output, RankId(-1), tail.toStdString(), 0);
    }
}

void FlightRecorder::add(RankId rank, agent::AgentLink* link, agent::RankConfig& config) {
    constexpr int kTicksPerStretch = 8;
    config.data.use = agent::DataUse::Recent;
    config.data.lastNs = std::chrono::nanoseconds(m_options.last).count();
    config.data.intervalNs =
        std::clamp<std::chrono::nanoseconds>(m_options.last / kTicksPerStretch, 10ms, 1s).count();
    config.data.holdsAtNan = m_options.savesAtNan && !m_nanRequested;
    config.data.memoryBytes = m_options.memoryBytes;
    config.data.diskBytes = m_options.logBytes;
    config.data.directory = m_options.logDirectory;
    if (config.keepBytes == 0) {
        constexpr quint64 kTraceBytes = 16 << 20; // it has to last only until the recorder fetches it
        config.keepBytes = kTraceBytes;
    }
    if (m_stepLimit && m_links.empty()) {
        m_timeLimit.endsIn(*m_stepLimit);
    }
    m_links[rank] = link;
    connect(link, &agent::AgentLink::statusChanged, this,
            [this, rank](const agent::RankStatus&, const agent::RankStatus& now) { onStatus(rank, now); });
    if (m_history) {
        m_history->add(rank, link, config);
    } else {
        m_notices.watch(rank, link);
    }
    connect(link, &agent::AgentLink::dataReceived, this,
            [this, rank](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind == agent::DataHeader::Kind::Contributions && !bytes.isEmpty()) {
                    m_file.add(ChunkType::Contributions, rank, bytes.toStdString(), 0);
                }
            });
    connect(link, &agent::AgentLink::modulesTold, this,
            [this, link] { m_programs.add(parseModules(link->modules())); });
    connect(link, &agent::AgentLink::closed, this, &FlightRecorder::release);
    connect(link, &agent::AgentLink::fault, this,
            [this, rank](const QString& code) { onLinkFault(rank, code); });
    connect(link, &agent::AgentLink::dataReceived, this, [this, rank](agent::DataHeader header) {
        if (header.kind == agent::DataHeader::Kind::RankSize) {
            m_estimate.sizeOf(rank.value()).memoryBytes = header.value;
        }
    });
}

void FlightRecorder::onStatus(RankId rank, const agent::RankStatus& now) {
    if (now.state != trace::RankState::Stopping || now.ended) {
        return;
    }
    if (now.reason == trace::StopReason::Abort && now.code == trace::kExceptionStopCode) {
        request({.cause = tr("Rank %1 has raised an uncaught exception").arg(rankText(rank)),
                 .failed = rank,
                 .last = true});
    } else if (now.reason == trace::StopReason::Abort || now.reason == trace::StopReason::MpiError) {
        const QString what =
            now.reason == trace::StopReason::Abort ? tr("called MPI_Abort") : tr("got a fatal MPI error");
        request({tr("Rank %1 %2").arg(rankText(rank), what), rank, true});
    } else if (now.reason == trace::StopReason::ExitNoFinalize) {
        RankEnd end;
        end.kind = RankEnd::Kind::ExitWithoutFinalize;
        end.code = now.code;
        request(
            {.cause = tr("Rank %1 %2").arg(rankText(rank), rankEndText(end)), .failed = rank, .last = true});
    } else if (const int signal = trace::signalOfStopCode(now.code); signal != 0) {
        m_terminates = m_terminates || signal == SIGTERM;
        // Other signals than those of a crash are sent to the whole job.
        request({.cause = tr("Rank %1 was %2").arg(rankText(rank), killedText(signal)),
                 .failed = agent::isCrashSignal(signal) ? std::optional(rank) : std::nullopt,
                 .last = true});
    } else if (now.code == trace::kNanStopCode && !std::exchange(m_nanRequested, true)) {
        request({.cause = tr("Rank %1 has passed a NaN to a reduction").arg(rankText(rank)),
                 .failed = rank,
                 .atNan = true,
                 .stopping = flight::Stopping::WithoutHistory});
    }
}

void FlightRecorder::onEnded(RankId rank) {
    agent::AgentLink* link = m_links.at(rank);
    const agent::RankStatus& status = link->status();
    if (status.event.value() == 0) { // the launcher must see that, or the others would wait in MPI_Init
        link->finish();
        return;
    }
    m_held.insert(rank);
    if (m_history) {
        m_history->stopCutting();
    }
    const std::optional<RankEnd> end =
        rankEndOf(link->values().toStdString(), status.waitStatus, status.event);
    if (end && end->isFailure()) {
        const QString pattern = end->kind == RankEnd::Kind::Signal ? tr("Rank %1 was %2") : tr("Rank %1 %2");
        request({pattern.arg(rankText(rank), rankEndText(*end)), rank, true});
    } else if (!end && status.waitStatus != -1 && WIFSIGNALED(status.waitStatus)) {
        const int signal = WTERMSIG(status.waitStatus);
        // SIGKILL comes from the kernel when memory runs out. Other signals are sent to the whole job.
        request({tr("Rank %1 was %2").arg(rankText(rank), killedText(signal)),
                 signal == SIGKILL ? std::optional(rank) : std::nullopt, true});
    }
    release();
}

void FlightRecorder::onLinkFault(RankId rank, const QString& code) {
    if (code == QLatin1StringView(agent::kLinkRestoredCode)) {
        m_unreachable.erase(rank);
    } else if (code == QLatin1StringView(agent::kLinkLostCode)) {
        m_unreachable.insert(rank);
        release();
    }
}

std::chrono::milliseconds FlightRecorder::estimateSave() {
    for (const auto& [rank, link] : m_links) {
        if (link) {
            SaveEstimate::RankSize& size = m_estimate.sizeOf(rank.value());
            size.checkpoints = link->rewindState().checkpoints.size();
            size.logBytes = link->rewindState().logBytes;
        }
    }
    return m_estimate.duration();
}

void FlightRecorder::saveNow(const QString& cause) {
    request({cause, std::nullopt, false});
}

void FlightRecorder::saveBeforeEnd(const QString& cause, const std::function<void()>& end, bool terminates) {
    m_terminates = m_terminates || terminates;
    if (!m_sinceEndRequest.isValid()) {
        m_sinceEndRequest.start();
        request({.cause = cause, .last = true});
    } else if (saving() && m_sinceEndRequest.hasExpired(1000)) {
        m_next.reset();
        m_save->stop(tr("the job was told to end once more"));
    }
    if (saving()) {
        m_endJob = end;
        spareGrace();
    } else {
        end();
    }
}

/// A program that handles SIGTERM may need all its time for a restart file. Its history is saved meanwhile.
void FlightRecorder::spareGrace() {
    const bool hasFailed = m_current.last && m_current.failed;
    if (!saving() || !m_terminates || !m_save->programHandlesTermination() || hasFailed) {
        return;
    }
    m_save->unstopRanks();
    if (std::exchange(m_current.last, false)) { // it can still fail on its way out
        m_lastRequested = false;
        if (m_history) {
            m_history->setJobEnded(false);
        }
    }
    if (m_endJob) {
        std::exchange(m_endJob, nullptr)();
    }
}

void FlightRecorder::abandon() {
    m_lastRequested = true;
    blockSignals(true);
    if (saving()) {
        m_save->abandon();
    }
}

void FlightRecorder::request(const Request& request) {
    if (m_lastRequested || m_links.empty() || (saving() && !request.last && !request.atNan)) {
        return;
    }
    m_lastRequested = request.last;
    if (saving()) {
        m_next = request;
    } else {
        start(request);
    }
}

void FlightRecorder::start(const Request& request) {
    emit said((m_history ? tr("%1. Saving the state of the ranks.") : tr("%1. Saving the recent past."))
                  .arg(request.cause));
    if (m_history && request.last) {
        m_history->stopCutting();
        m_history->setJobEnded(true);
    }
    m_current = request;
    m_nanSaved = m_nanSaved || request.atNan;
    const SaveRecord record{.number = ++m_saves, .cause = toNative(request.cause), .atNan = request.atNan};
    m_file.add(ChunkType::Save, RankId(-1), encodeSaveRecord(record), 0);
    const SaveOrder order{.serial = record.number,
                          .failed = request.failed,
                          .stopping = request.stopping,
                          .jobGoesOn = !request.last,
                          .terminates = m_terminates,
                          .programs = &m_programs};
    FlightLinks reachable = m_links;
    std::erase_if(reachable, [this](const auto& one) { return m_unreachable.contains(one.first); });
    m_save = new FlightSave(reachable, m_file, m_options, order, this);
    connect(m_save, &FlightSave::said, this, &FlightRecorder::said);
    connect(m_save, &FlightSave::terminationIsHandled, this, &FlightRecorder::spareGrace);
    connect(m_save, &FlightSave::finished, this, &FlightRecorder::onSaved);
}

void FlightRecorder::onSaved() {
    FlightSave* save = std::exchange(m_save, nullptr);
    save->deleteLater();
    const QVector<int> ranks = save->savedRanks();
    if (!ranks.isEmpty()) {
        storeOutput();
    }
    m_estimate.onSaved(save->bytes(), std::chrono::milliseconds(save->elapsedMs()));
    m_hasSaved = m_hasSaved || !ranks.isEmpty();
    emit said(ranks.isEmpty() ? tr("No rank was saved.")
                              : tr("Saved %1 %2 (%3 in %4 s).")
                                    .arg(ranks.size() == 1 ? tr("rank") : tr("ranks"), rankSetText(ranks),
                                         bytesText(save->bytes()))
                                    .arg(double(save->elapsedMs()) / 1000, 0, 'f', 1));
    if (m_next) {
        start(*std::exchange(m_next, std::nullopt));
        return;
    }
    for (const auto& [rank, link] : m_links) {
        if (link && link->connected()) {
            link->requestRewind(
                flight::ResumeRequest{.releasesFailures = m_lastRequested, .releasesNans = m_nanSaved});
        }
    }
    if (m_endJob) {
        std::exchange(m_endJob, nullptr)();
    }
    release();
    emit idle();
}

/// A rank that has ended well keeps its checkpoints while another one may still fail. An unreachable one may
/// have ended unseen, and then the launcher waits only for the held ones.
void FlightRecorder::release() {
    const auto isOver = [this](const auto& one) {
        return !one.second || !one.second->connected() || m_held.contains(one.first) ||
               m_unreachable.contains(one.first);
    };
    if (saving() || m_held.empty() || !(m_lastRequested || std::ranges::all_of(m_links, isOver))) {
        return;
    }
    if (!m_lastRequested && m_output && m_output->searches()) {
        if (!std::exchange(m_outputAwaited, true)) {
            m_outputDelay.start(500ms);
        }
        if (m_outputDelay.isActive()) {
            return;
        }
    }
    for (const RankId rank : std::exchange(m_held, {})) {
        if (m_links[rank]) {
            m_links[rank]->finish();
        }
    }
    emit idle();
}

} // namespace stopline::replay
