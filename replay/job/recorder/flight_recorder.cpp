#include "replay/job/recorder/flight_recorder.h"

#include "replay/history/describe/end_words.h"
#include "replay/history/describe/signals.h"
#include "replay/history/describe/words.h"
#include "replay/job/recorder/stack_sampler.h"
#include "replay/timeline/waits/rank_end.h"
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
}

void FlightRecorder::relayOutputOf(QProcess& launcher) {
    m_output = std::make_unique<OutputRelay>(launcher, m_options.savePattern);
    connect(m_output.get(), &OutputRelay::matched, this, [this] {
        const Request matched{tr("A line of the output has matched --save-on-output"), std::nullopt, false};
        saving() && !m_next ? void(m_next = matched) : request(matched);
    });
}

void FlightRecorder::onJobOver() {
    if (m_hasSaved) {
        storeOutput();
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
    m_notices.watch(rank, link);
    connect(link, &agent::AgentLink::dataReceived, this,
            [this, rank](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind == agent::DataHeader::Kind::Contributions && !bytes.isEmpty()) {
                    m_file.add(ChunkType::Contributions, rank, bytes.toStdString(), 0);
                }
            });
    connect(link, &agent::AgentLink::modulesTold, this,
            [this, link] { m_programs.add(parseModules(link->modules())); });
    connect(link, &agent::AgentLink::closed, this, &FlightRecorder::release);
}

void FlightRecorder::onStatus(RankId rank, const agent::RankStatus& now) {
    if (now.state != trace::RankState::Stopping || now.ended) {
        return;
    }
    if (now.reason == trace::StopReason::Abort || now.reason == trace::StopReason::MpiError) {
        const QString what =
            now.reason == trace::StopReason::Abort ? tr("called MPI_Abort") : tr("got a fatal MPI error");
        request({tr("Rank %1 %2").arg(rankText(rank), what), rank, true});
    } else if (now.code == trace::kNanStopCode && !std::exchange(m_nanRequested, true)) {
        request({tr("Rank %1 has passed a NaN to a reduction").arg(rankText(rank)), rank, false, true});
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

void FlightRecorder::saveNow(const QString& cause) {
    request({cause, std::nullopt, false});
}

void FlightRecorder::saveBeforeEnd(const QString& cause, const std::function<void()>& end) {
    if (std::exchange(m_endRequested, true) && saving()) {
        m_next.reset();
        m_save->stop(tr("the job was told to end once more"));
    }
    request({cause, std::nullopt, true});
    if (saving()) {
        m_endJob = end;
    } else {
        end();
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
    emit said(tr("%1. Saving the recent past.").arg(request.cause));
    m_current = request;
    m_nanSaved = m_nanSaved || request.atNan;
    m_save = new FlightSave(m_links, m_file, m_options, request.failed, ++m_saves, this);
    connect(m_save, &FlightSave::said, this, &FlightRecorder::said);
    connect(m_save, &FlightSave::finished, this, &FlightRecorder::onImagesSaved);
}

void FlightRecorder::onImagesSaved() {
    FlightLinks sampled;
    for (const int rank : m_current.last && !m_current.failed ? m_save->savedRanks() : QVector<int>()) {
        sampled.insert(*m_links.find(RankId(rank)));
    }
    if (!m_save->savedRanks().isEmpty()) {
        storeOutput();
        const auto add = [this](ChunkType type, std::string_view bytes, std::uint64_t position) {
            return m_file.add(type, RankId(-1), bytes, position);
        };
        QStringList remarks = m_programs.storeCode(add);
        for (const QString& remark : remarks << m_programs.storeSources(add)) {
            emit said(remark);
        }
    }
    connect(new StackSampler(sampled, m_file, m_programs, m_save), &StackSampler::finished, this,
            &FlightRecorder::onSaved);
}

void FlightRecorder::onSaved() {
    FlightSave* save = std::exchange(m_save, nullptr);
    save->deleteLater();
    const QVector<int>& ranks = save->savedRanks();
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
                {{"do", "resume"}, {"last", m_lastRequested ? "1" : "0"}, {"nan", m_nanSaved ? "1" : "0"}});
        }
    }
    if (m_endJob) {
        std::exchange(m_endJob, nullptr)();
    }
    release();
    emit idle();
}

/// A rank that has ended well keeps its checkpoints while another one may still fail.
void FlightRecorder::release() {
    const auto isOver = [this](const auto& one) {
        return !one.second || !one.second->connected() || m_held.contains(one.first);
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
