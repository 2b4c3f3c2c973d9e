#include "replay/debugger/job/recorder/flight_save.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/recorder/stack_sampler.h"
#include "replay/debugger/job/recorder/suspects.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/timeline/background.h"
#include "replay/protocol/wire.h"

#include <QFileInfo>
#include <QPointer>

namespace stopline::replay {

namespace {

constexpr int kTracePatienceMs = 3000;
constexpr int kLatePatienceMs = 60'000;
constexpr int kLatePatienceAfterTerminationMs = 10'000; // SIGKILL follows soon

bool isConnected(const QPointer<agent::AgentLink>& link) {
    return link && link->connected();
}

/// A suspect whose agent has not answered takes no place, because its host may be unreachable.
void fillWithLowestRanks(std::vector<RankId>& ranks, const std::vector<RankId>& answered) {
    auto taken = std::size_t(std::ranges::count_if(
        ranks, [&](RankId rank) { return std::ranges::binary_search(answered, rank); }));
    for (const RankId rank : answered) {
        if (taken < RestoredRanks::kMostAtOnce && std::ranges::count(ranks, rank) == 0) {
            ranks.push_back(rank);
            ++taken;
        }
    }
}

} // namespace

FlightSave::FlightSave(FlightLinks links, FlightFile file, FlightOptions options, SaveOrder order,
                       QObject* parent)
    : QObject(parent), m_links(std::move(links)), m_file(std::move(file)), m_options(std::move(options)),
      m_order(std::move(order)), m_queue(m_order.jobGoesOn) {
    m_clock.start();
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(this, &FlightSave::onFetched);
    std::erase_if(m_links, [](const auto& one) { return !isConnected(one.second); });
    m_fetching = m_links.size();
    m_patience.start(m_links.empty() ? 0 : kTracePatienceMs);
    for (const auto& [number, link] : m_links) {
        connect(link, &agent::AgentLink::dataReceived, this,
                [this, rank = number](agent::DataHeader header, const QByteArray& bytes) {
                    if (header.kind == agent::DataHeader::Kind::Kept) {
                        onKept(rank, bytes);
                    } else if (header.kind == agent::DataHeader::Kind::TimerIsNear) {
                        onTimerIsNear();
                    }
                });
        const auto visited = m_order.visited.find(number);
        const flight::KeepRequest request{.nearEvent =
                                              visited != m_order.visited.end() ? visited->second.value() : 0,
                                          .stopping = m_order.stopping,
                                          .jobGoesOn = m_order.jobGoesOn,
                                          .terminates = m_order.terminates};
        link->requestRewind(request);
        link->pull([self = QPointer(this)](bool) { // so the trace covers what is kept
            if (!self || self->m_fetching == 0) {
                return;
            }
            --self->m_fetching;
            if (self->m_fetching == 0) {
                self->m_patience.start(0);
            }
        });
    }
}

FlightSave::~FlightSave() {
    m_cancelled = true;
    if (m_analysis.joinable()) {
        m_analysis.join();
    }
}

QVector<int> FlightSave::savedRanks() const {
    QVector<int> numbers;
    for (const RankId rank : m_queue.savedRanks()) {
        numbers << rank.value();
    }
    return numbers;
}

std::uint64_t FlightSave::bytes() const {
    std::uint64_t sum = m_bytes;
    for (const auto& [rank, transfer] : m_transfers) {
        sum += transfer->storedBytes();
    }
    return sum;
}

void FlightSave::onKept(RankId rank, const QByteArray& bytes) {
    const flight::Kept& kept = m_kept[rank] =
        wire::decode<flight::Kept>(bytes.toStdString()).value_or(flight::Kept());
    m_mostPauseNs = std::min(m_mostPauseNs, kept.mostPauseNs);
    if (kept.handlesTermination && !std::exchange(m_handlesTermination, true)) {
        emit terminationIsHandled();
    }
    if (m_late.erase(rank) != 0) {
        m_links[rank]->pull([self = QPointer(this), rank](bool) {
            if (self && !self->m_finished) {
                std::ignore = self->m_file.flush();
                self->m_chosen.erase(rank);
                self->enqueue({rank});
            }
        });
    }
}

/// The traces and the program go first: images are of no use without them, and may fill the disk.
void FlightSave::onFetched() {
    m_fetching = 0;
    const QString path = m_file.flush();
    std::vector<RankId> ranks(m_order.failed ? 1 : 0, m_order.failed.value_or(RankId(0)));
    if (m_options.ranks == FlightOptions::Ranks::Listed) {
        std::ranges::transform(m_options.listed, std::back_inserter(ranks),
                               [](int rank) { return RankId(rank); });
        m_queueIsComplete = true;
    } else {
        findRanks(path);
    }
    if (m_order.programs != nullptr) {
        storePrograms();
        sampleStacks();
    }
    enqueue(ranks);
}

ProgramKeeper::AddChunk FlightSave::jobChunks() {
    return [this](ChunkType type, std::string_view bytes, std::uint64_t position) {
        return m_file.add(type, RankId(-1), bytes, position);
    };
}

void FlightSave::storePrograms() {
    QStringList remarks = m_order.programs->storeCode(jobChunks());
    for (const QString& remark : remarks << m_order.programs->storeSources(jobChunks())) {
        emit said(remark);
    }
}

/// They come last, because the images need them only after an update of the system.
void FlightSave::storeLibraries() {
    if (m_order.programs == nullptr || m_isFull || m_queue.savedRanks().empty()) {
        return;
    }
    for (const QString& remark : m_order.programs->storeLibraries(jobChunks())) {
        emit said(remark);
    }
}

void FlightSave::sampleStacks() {
    if (m_order.stopping != flight::Stopping::All) {
        return;
    }
    std::vector<StackSampler::Subject> subjects;
    for (const auto& [rank, kept] : m_kept) {
        if (isConnected(m_links[rank]) && kept.hasFinalState) {
            subjects.push_back({.rank = rank,
                                .link = m_links[rank],
                                .registers = kept.registers,
                                .hasFailed = rank == m_order.failed});
        }
    }
    m_samplesStacks = true;
    auto* sampler = new StackSampler(subjects, m_file, *m_order.programs, this);
    m_sampler = sampler;
    connect(sampler, &StackSampler::finished, this, [this] {
        m_samplesStacks = false;
        advance();
    });
}

void FlightSave::abandon() {
    blockSignals(true);
    if (m_sampler) {
        m_sampler->blockSignals(true);
    }
    for (const auto& [rank, transfer] : m_transfers) {
        transfer->blockSignals(true);
    }
}

void FlightSave::findRanks(const QString& path) {
    std::vector<EventIndex> keptFrom;
    std::vector<RankId> others;
    std::vector<RankId> answered;
    for (const auto& [rank, link] : m_links) {
        keptFrom.resize(std::size_t(rank.value()) + 1, EventIndex(0));
        if (link && !link->rewindState().checkpoints.empty()) {
            keptFrom.back() = EventIndex(link->rewindState().checkpoints.front().event);
        }
        if (m_options.ranks == FlightOptions::Ranks::All) {
            others.push_back(rank);
        }
        if (m_kept.contains(rank)) {
            answered.push_back(rank);
        }
    }
    // Ranks that end meanwhile append to the file, and a trace is incomplete between two of their chunks.
    const auto flushed = std::uint64_t(QFileInfo(path).size());
    m_analysis = inBackground([this, path, flushed, keptFrom, others, answered, failed = m_order.failed] {
        LoadedRecording loaded;
        const QString problem = loadRecording(path, loaded, &m_cancelled, kRecentEvents, Tallied::No, nullptr,
                                              0, {.fileBytes = flushed});
        std::vector<RankId> ranks(failed ? 1 : 0, failed.value_or(RankId(0)));
        if (problem.isEmpty()) {
            ranks = findSuspects(loaded.recording->timeline(), failed, keptFrom, RestoredRanks::kMostAtOnce,
                                 loaded.file.ranks);
        }
        if (!problem.isEmpty() || !failed) {
            fillWithLowestRanks(ranks, answered);
        }
        ranks.insert(ranks.end(), others.begin(), others.end());
        const auto deliver = [this, ranks, problem] {
            if (!problem.isEmpty() && !m_finished) {
                emit said(
                    tr("The lowest ranks are saved, because the suspects are not known: %1").arg(problem));
            }
            m_queueIsComplete = true;
            enqueue(ranks);
        };
        QMetaObject::invokeMethod(this, deliver, Qt::QueuedConnection);
    });
}

void FlightSave::enqueue(const std::vector<RankId>& ranks) {
    for (const RankId rank : m_finished ? std::vector<RankId>() : ranks) {
        if (!m_chosen.insert(rank).second) {
            continue;
        }
        const auto link = m_links.find(rank);
        const auto kept = m_kept.find(rank);
        if (link == m_links.end() || !isConnected(link->second)) {
            emit said(tr("Rank %1 is not saved, because it has no agent any more, or does not exist.")
                          .arg(rankText(rank)));
        } else if (kept == m_kept.end()) {
            awaitLateRank(rank);
        } else if (!kept->second.hasFinalState && kept->second.checkpoints == 0) {
            emit said(tr("Rank %1 is not saved, because %2.").arg(rankText(rank), whyNoImage(rank)));
        } else {
            if (!kept->second.whyNoFinalState.empty()) {
                m_withoutFinalState[fromNative(kept->second.whyNoFinalState)] << rank.value();
            }
            m_queue.add(rank, link->second->hello().host, kept->second.hasFinalState,
                        kept->second.checkpoints);
        }
    }
    advance();
}

/// The other ranks' images do not wait for it.
void FlightSave::awaitLateRank(RankId rank) {
    m_late.insert(rank);
    const auto giveUp = [this, rank] {
        if (m_late.erase(rank) != 0 && !m_finished) {
            emit said(tr("Rank %1 is not saved, because its agent does not answer.").arg(rankText(rank)));
            advance();
        }
    };
    QTimer::singleShot(m_order.terminates ? kLatePatienceAfterTerminationMs : kLatePatienceMs, this, giveUp);
    connect(m_links[rank], &agent::AgentLink::closed, this, giveUp);
}

QString FlightSave::whyNoImage(RankId rank) const {
    const flight::Kept& kept = m_kept.at(rank);
    const agent::RewindState& state = m_links.at(rank)->rewindState();
    const trace::DataLimit limit = state.limit != trace::DataLimit::None ? state.limit : state.refusal;
    if (!kept.whyNoFinalState.empty()) {
        return tr("it has no checkpoint, and %1").arg(fromNative(kept.whyNoFinalState));
    }
    if (!kept.whyNoCheckpoint.empty()) {
        return fromNative(kept.whyNoCheckpoint);
    }
    return limit == trace::DataLimit::None ? tr("it has no checkpoint")
                                           : tr("it %1").arg(state.explain(limit));
}

void FlightSave::advance() {
    if (m_finished) {
        return;
    }
    while (const std::optional<ImageQueue::Item> item = m_queue.take()) {
        startTransfer(*item);
    }
    if (!m_queueIsComplete || m_samplesStacks || m_queue.hasFinalStates()) {
        return;
    }
    if (m_order.jobGoesOn && m_order.stopping != flight::Stopping::None) {
        unstopRanks();
    }
    if (m_queue.isEmpty() && m_late.empty()) {
        storeLibraries();
        finish();
    }
}

void FlightSave::unstopRanks() {
    if (!std::exchange(m_ranksAreStopped, false)) {
        return;
    }
    for (const auto& [rank, link] : m_links) {
        if (isConnected(link)) {
            link->requestRewind(flight::UnstopRequest());
        }
    }
}

/// The images of checkpoints are still stored, because they need no pause.
void FlightSave::onTimerIsNear() {
    if (!m_order.jobGoesOn || std::exchange(m_timerWasNear, true)) {
        return;
    }
    m_ranksAreStopped = false;
    for (const auto& [rank, link] : m_links) {
        if (isConnected(link)) {
            link->requestRewind(flight::UnstopRequest{.isForTimer = true});
        }
    }
}

void FlightSave::startTransfer(ImageQueue::Item item) {
    agent::AgentLink* link = m_links.at(item.rank);
    if (!isConnected(link)) {
        emit said(
            tr("Rank %1 is not saved completely, because its agent was ended.").arg(rankText(item.rank)));
        m_queue.finish(item.rank, false);
        m_queue.drop(item.rank);
        return;
    }
    item.request.save = m_order.serial;
    item.request.mostPauseNs = m_mostPauseNs;
    auto* transfer = new ImageTransfer(item.rank, *link, m_file, item.request,
                                       !m_hostsWithoutFile.contains(link->hello().host));
    transfer->setParent(this);
    transfer->othersPendingBytes = [this] {
        std::uint64_t sum = 0;
        for (const auto& [rank, other] : m_transfers) {
            sum += other->pendingBytes();
        }
        return sum;
    };
    m_transfers[item.rank] = transfer;
    connect(transfer, &ImageTransfer::advanced, this, &FlightSave::advanced);
    connect(transfer, &ImageTransfer::finished, this,
            std::bind_front(&FlightSave::onTransferred, this, item));
}

void FlightSave::onTransferred(const ImageQueue::Item& item, ImageTransfer::Outcome outcome,
                               const QString& why) {
    using enum ImageTransfer::Outcome;
    ImageTransfer* transfer = m_transfers.extract(item.rank).mapped();
    transfer->deleteLater();
    m_bytes += transfer->storedBytes();
    if (transfer->wasSent() && m_links[item.rank]) {
        m_hostsWithoutFile.insert(m_links[item.rank]->hello().host);
    }
    m_queue.finish(item.rank, outcome == Stored);
    if (outcome == Unwritten) {
        if (!std::exchange(m_isFull, true)) {
            emit said(tr("Saving has stopped, because %1.").arg(why));
        }
        m_queue.close(); // the images that have their space are completed
    } else if (outcome == Refused && item.request.finalState) {
        m_withoutFinalState[why] << item.rank.value();
    } else if (outcome != Stored) {
        m_queue.drop(item.rank);
        QString sentence = tr("Rank %1 is saved only from its newest checkpoint, because %2.");
        if (item.request.age == 0) {
            sentence = tr("Rank %1 is not saved, because %2.");
        } else if (item.request.checkpoint == 0) {
            sentence = tr("Rank %1 is saved only in its final state, because %2.");
        }
        emit said(sentence.arg(rankText(item.rank), why));
    }
    advance();
}

void FlightSave::stop(const QString& why) {
    if (!m_finished) {
        emit said(tr("Saving has stopped, because %1.").arg(why));
        finish();
    }
}

void FlightSave::finish() {
    m_patience.stop();
    m_fetching = 0;
    m_cancelled = true;
    for (const auto& [rank, transfer] : std::exchange(m_transfers, {})) {
        delete transfer;
    }
    if (std::exchange(m_finished, true)) {
        return;
    }
    for (const auto& [why, ranks] : m_withoutFinalState) {
        emit said(tr("The final state of %1 %2 is not saved, because %3.")
                      .arg(ranks.size() == 1 ? tr("rank") : tr("ranks"), rankSetText(ranks), why));
    }
    emit finished();
}

} // namespace stopline::replay
