// How a recorded job has gone, and the end of its file.
#include "gdbmi/base/native/native_text.h"
#include "replay/model/describe/end_words.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/files/file_check.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/recorder/flight_recorder.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/debugger/job/recorder/program_keeper.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/job/recorder/recording_job_rank.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/debugger/job/recorder/recording_room.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/recording/place_facts.h"
#include "replay/model/recording/recording_sites.h"
#include "tracelib/reader/call_sites.h"

#include <QFile>

#include <csignal>
#include <cstring>
#include <set>
#include <sys/wait.h>

namespace stopline::replay {

quint64 RecordingJob::eventsSeen() const {
    quint64 sum = 0;
    for (const auto& rank : m_ranks) {
        if (rank == nullptr) {
            continue;
        }
        const trace::RankImage& image = rank->link.isNull() ? rank->image : rank->link->image();
        if (image.header.size() >= sizeof(trace::MappingHeader)) {
            const auto* header = reinterpret_cast<const trace::MappingHeader*>(image.header.data());
            sum += header->eventCount.load(std::memory_order_relaxed);
        }
    }
    return sum;
}

quint64 RecordingJob::progress() const {
    quint64 sum = eventsSeen();
    for (const auto& rank : m_ranks) {
        if (rank != nullptr && rank->link) {
            sum += rank->link->status().event.value();
        }
    }
    return sum;
}

bool RecordingJob::mayHideProgress() {
    const bool awaitsRanks = std::ranges::all_of(m_ranks, [](const auto& rank) { return rank == nullptr; });
    return awaitsRanks || m_outages.mayStallJob() || (m_flight && m_flight->history() && m_flight->history()->pausesJob()) || std::ranges::any_of(m_ranks, [](const auto& rank) { return rank && rank->unrecorded; });
}

bool RecordingJob::hasLeftMpi() const {
    return m_firstFailed < 0 && std::ranges::all_of(m_ranks, [](const auto& rank) {
               if (rank == nullptr || rank->link.isNull()) {
                   return rank != nullptr;
               }
               const agent::RankStatus& status = rank->link->status();
               return status.state >= trace::RankState::Finalized && !status.insideCall;
           });
}

QString RecordingJob::failure() const {
    return m_firstFailed < 0 ? QString() : QStringLiteral("rank %1 %2").arg(rankText(RankId{m_firstFailed}), m_firstFailure);
}

/// The launcher ends the other ranks after the first failure. So the first rank that ends badly is the cause, unless
/// it was killed from outside and another rank has a failure of its own.
void RecordingJob::noteFailure(const Rank& rank) {
    const std::optional<RankEnd> own =
        rank.link.isNull() ? std::nullopt : rankEndOf(rank.link->values().toStdString(), rank.waitStatus, rank.link->status().event);
    // Ranks also exit with an error code when MPI tells them that the job is ending.
    const bool ownCause = own && own->kind != RankEnd::Kind::Exit;
    const int weight = ownCause ? 4 : own ? (own->isFailure() ? 3 : 0) : rank.waitStatus != -1 ? 2 : 1;
    if (weight > m_failureWeight) {
        RecordedRank ended;
        ended.waitStatus = rank.waitStatus;
        m_failureWeight = weight;
        m_firstFailed = rank.number;
        const int status = rank.waitStatus;
        m_failureCode = own && own->kind == RankEnd::Kind::Abort      ? own->code & 0xff
                        : status != -1 && WIFSIGNALED(status)         ? 128 + WTERMSIG(status)
                        : status != -1 && WEXITSTATUS(status) != 0 ? WEXITSTATUS(status)
                                                                   : 1;
        m_firstFailure = own ? rankEndText(*own) : endText(ended);
    }
}

/// During a save, the agents open the file by its name.
void RecordingJob::takeOverPartName() {
    if (!m_awaitsPartName || (m_flight && m_flight->saving()) || eventsSeen() == 0) {
        return;
    }
    m_awaitsPartName = false;
    const Result<QString> notice = setAsideKilledRecording(m_file);
    if (!notice) {
        emit said(tr("%1.part stays, because %2. Until this job ends, its recording is %3.")
                      .arg(m_file, notice.error().text, fromNative(m_writer.partName())));
        return;
    }
    m_writer.takeUsualPartName();
    if (!notice.value().isEmpty()) {
        emit said(notice.value());
    }
}

bool RecordingJob::writeFileJournal(const QString& recording) {
    if (!m_files) {
        return true;
    }
    const files::Store store = m_files->ofRun(0);
    findUnseenWrites(store, m_spec.workingDirectory, m_started, fileTimeNow(), launcherOutputFiles(m_spec));
    const bool endedWell = m_exitCode == 0 && m_firstFailed < 0 && m_endedBy.isEmpty();
    const bool discards = endedWell && m_flight && m_flight->options().discardsOriginals && !m_flight->hasSaved();
    const QByteArray archive = discards ? packSmallJournal(store, recording) : packJournal(store, recording);
    m_files.reset();
    return m_writer.addInPieces(ChunkType::Files, archive.toStdString());
}

SiteTable RecordingJob::sites() const {
    std::set<SiteKey> keys;
    for (const auto& rank : m_ranks) {
        if (rank == nullptr || rank->link.isNull()) {
            continue;
        }
        std::set<std::uint64_t> addresses = trace::callSitesOf(rank->link->image());
        addresses.insert(rank->sites.begin(), rank->sites.end());
        addSiteKeys(keys, parseModules(rank->modules), std::move(addresses), rank->link->values());
    }
    return m_flight     ? m_flight->programs().resolve(keys, m_started)
           : m_programs ? m_programs->resolve(keys, m_started)
                        : resolveSites(keys, m_started);
}

void RecordingJob::writeFile() {
    const qint64 took = m_clock.nsecsElapsed();
    HistoryKeeper* const history = m_flight ? m_flight->history() : nullptr;
    // A mistyped program must not cost the recording of the right one.
    const QString earlier = m_awaitsPartName && !QFile::exists(m_file) ? m_file + QStringLiteral(".part") : m_file;
    const bool keepsEarlier = eventsSeen() == 0 && QFile::exists(earlier);
    if (history != nullptr && (m_ranks.empty() || keepsEarlier)) {
        history->discard();
    }
    if (m_ranks.empty()) {
        m_writer.discard();
        if (!m_startFailed) {
            emit said(
                QStringLiteral(
                    "the launcher ended with code %1 before any rank had started: nothing is recorded. The "
                    "same command without Stopline should show the same.")
                    .arg(m_exitCode));
        }
        emit finished(m_exitCode != 0 ? m_exitCode : 1);
        return;
    }
    if (keepsEarlier) {
        m_writer.discard();
        emit said(QStringLiteral("No rank has called MPI: nothing is recorded, and %1 stays as it was.").arg(earlier));
        emit finished(m_exitCode);
        return;
    }
    const bool hasLostOutput = m_flight && m_flight->hasLostOutput();
    if (m_room->isDeleted()) {
        if (history != nullptr) {
            history->discard();
        }
        emit said(QStringLiteral("There is no recording, because the job needed its disk."));
        emit finished(m_exitCode == 0 && hasLostOutput ? 1 : m_exitCode);
        return;
    }
    takeOverPartName();
    m_writer.releaseReserve();
    if (m_flight) {
        m_flight->onJobOver();
    }
    bool whole = true;
    for (const Chunk& chunk : m_unwritten) { // small ones first
        whole = m_writer.add(chunk.type, chunk.rank, chunk.bytes) && whole;
    }
    for (const auto& rank : m_ranks) {
        if (rank != nullptr && rank->unwritten) {
            keep(*rank, true);
            whole = whole && !rank->unwritten;
        }
    }
    if (m_input != nullptr && (m_input->ended() || !m_input->bytes().isEmpty())) {
        const bool end = m_input->ended() && !m_input->cutShort();
        whole = m_writer.add(ChunkType::Input, -1, (end ? "e" : "-") + m_input->bytes().toStdString()) && whole;
        if (m_input->cutShort()) {
            emit said(QStringLiteral("The job has read more than %1 MiB of standard input. Only that much "
                                     "is recorded, so a replay gets no more.")
                          .arg(InputTee::kMostBytes >> 20));
        }
    }
    if (m_input == nullptr) {
        QFile file(m_spec.inputFile);
        if (file.size() <= InputTee::kMostBytes && file.open(QIODevice::ReadOnly)) {
            whole = m_writer.add(ChunkType::Input, -1, "e" + file.readAll().toStdString()) && whole;
        }
    }
    PlaceReader places;
    for (const auto& rank : m_ranks) {
        if (rank == nullptr || rank->link.isNull() || (m_spec.alsoNoted & trace::kNoteChecks) == 0) {
            continue;
        }
        const std::string values = places.withFacts(rank->link->values());
        if (std::ssize(values) > rank->link->values().size() && values.size() <= kMaxChunkBytes) {
            whole = m_writer.add(ChunkType::Values, rank->number, values) && whole;
        }
    }
    const int fault = m_writer.fault();
    const SiteTable calls = sites();
    whole = m_writer.add(ChunkType::Sites, -1, encodeSites(calls)) && whole;
    const Result<QString> setAside = setAsideEarlierRecording(m_file);
    if (setAside && !setAside.value().isEmpty()) {
        emit said(setAside.value());
    }
    whole = writeFileJournal(setAside ? m_file : fromNative(m_writer.partName())) && whole;
    if (whole && m_programs) {
        const auto add = [this](ChunkType type, std::string_view bytes, std::uint64_t position) {
            return m_writer.add(type, -1, bytes, position) ? QString() : tr("it cannot be written");
        };
        QStringList remarks = m_programs->storeSources(add);
        for (const QString& remark : remarks << m_programs->storeCode(add)) {
            emit said(remark);
        }
    }
    std::string lost = whole ? std::string() : std::strerror(fault != 0 ? fault : m_writer.fault());
    QVector<int> cutShort;
    for (const auto& rank : m_ranks) {
        if (rank != nullptr && rank->unrecorded && rank->waitStatus == -1) {
            cutShort << rank->number;
        }
    }
    if (whole && !cutShort.isEmpty()) {
        lost = (cutShort.size() == 1 ? "it lacks the end of rank " : "it lacks the ends of ranks ") + rankSetText(cutShort).toStdString();
    }
    RecordingFile written;
    if (readRecordingFile(m_writer.partName(), written, BlocksIn::Skipped).empty() && !m_storeData &&
        privateContents(written).isEmpty()) {
        m_writer.share();
    }
    m_writer.add(ChunkType::End, -1,
                 encodeFileFields(
                     {{"took", std::to_string(took)}, {"code", std::to_string(m_exitCode)}, {"lost", lost},
                      {"seal", sealOf(written)},
                      {"failed", std::to_string(m_endedBy.isEmpty() ? m_firstFailed : -1)}}));
    m_room->bringBack();
    const std::string wrong = setAside ? m_writer.finish() : toNative(setAside.error().text);
    if (history != nullptr && wrong.empty()) {
        history->onRecordingFinished();
    }
    if (!wrong.empty()) {
        emit said(QStringLiteral("%1 cannot be given its name %2: %3.")
                      .arg(QString::fromLocal8Bit(m_writer.partName().c_str()), m_file,
                           QString::fromLocal8Bit(wrong.c_str())));
    } else if (!whole) {
        emit said(QStringLiteral("%1 is not whole: %2. What is in it can be opened.")
                      .arg(m_file, QString::fromStdString(lost)));
    }
    emit finished(m_exitCode == 0 && (!wrong.empty() || hasLostOutput) ? 1 : m_exitCode);
}

} // namespace stopline::replay
