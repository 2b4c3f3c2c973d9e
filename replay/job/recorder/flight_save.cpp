#include "replay/job/recorder/flight_save.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/history/describe/words.h"
#include "replay/job/recorder/image_signer.h"
#include "replay/job/recorder/suspects.h"
#include "replay/job/stored/saved_ranks.h"
#include "replay/recording/loaded_recording.h"
#include "replay/timeline/background.h"

#include <QFileInfo>

namespace stopline::replay {

namespace {

constexpr int kTracePatienceMs = 3000;
constexpr int kImagePatienceMs = 60'000;
constexpr std::uint64_t kImagesPerRank =
    3; ///< the newest checkpoint, the oldest, and that of a crash or a bookmark

bool isConnected(const QPointer<agent::AgentLink>& link) {
    return link && link->connected();
}

} // namespace

FlightSave::FlightSave(FlightLinks links, FlightFile file, FlightOptions options,
                       std::optional<RankId> failed, std::uint64_t serial, QObject* parent,
                       const std::map<RankId, EventIndex>& visited)
    : QObject(parent), m_links(std::move(links)), m_file(std::move(file)), m_options(std::move(options)),
      m_failed(failed), m_serial(serial) {
    m_clock.start();
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(
        this, [this] { m_awaitsImage ? skipRank(tr("its agent does not answer")) : onFetched(); });
    std::erase_if(m_links, [](const auto& one) { return !isConnected(one.second); });
    m_fetching = m_links.size();
    m_patience.start(m_links.empty() ? 0 : kTracePatienceMs);
    for (const auto& [number, link] : m_links) {
        const RankId rank = number;
        connect(link, &agent::AgentLink::dataReceived, this,
                std::bind_front(&FlightSave::onData, this, rank));
        connect(link, &agent::AgentLink::closed, this, [this, rank] {
            if (m_awaitsImage && m_queue[m_rank] == rank) {
                skipRank(tr("its agent was ended"));
            }
        });
        const std::uint64_t near = visited.contains(rank) ? visited.at(rank).value() : 0;
        link->requestRewind({{"do", "keep"}, {"near", std::to_string(near)}});
        link->pull([self = QPointer(this)](bool) { // so the trace covers what is kept
            if (!self || self->m_fetching <= 0) {
                return;
            }
            if (--self->m_fetching == 0) {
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

/// The traces go first: images are of no use without them, and may fill the disk.
void FlightSave::onFetched() {
    m_fetching = 0;
    const QString path = m_file.flush();
    std::vector<RankId> ranks(m_failed ? 1 : 0, m_failed.value_or(RankId(0)));
    if (m_options.ranks == FlightOptions::Ranks::Listed) {
        std::ranges::transform(m_options.listed, std::back_inserter(ranks),
                               [](int rank) { return RankId(rank); });
        m_queueIsComplete = true;
    } else {
        findRanks(path);
    }
    enqueue(ranks);
}

void FlightSave::findRanks(const QString& path) {
    std::vector<EventIndex> keptFrom;
    std::vector<RankId> others;
    std::vector<RankId> firstRanks; // they stand in if the trace cannot be read
    for (const auto& [rank, link] : m_links) {
        keptFrom.resize(std::size_t(rank.value()) + 1, EventIndex(0));
        if (link && !link->rewindState().checkpoints.empty()) {
            keptFrom.back() = EventIndex(link->rewindState().checkpoints.front().event);
        }
        if (m_options.ranks == FlightOptions::Ranks::All) {
            others.push_back(rank);
        }
        if (firstRanks.size() + (m_failed ? 1 : 0) < RestoredRanks::kMostAtOnce) {
            firstRanks.push_back(rank);
        }
    }
    // Ranks that end meanwhile append to the file, and a trace is incomplete between two of their chunks.
    const auto flushed = std::uint64_t(QFileInfo(path).size());
    m_analysis = inBackground([this, path, flushed, keptFrom, others, firstRanks, failed = m_failed] {
        LoadedRecording loaded;
        const QString problem = loadRecording(path, loaded, &m_cancelled, kRecentEvents, Tallied::No, nullptr,
                                              0, {.fileBytes = flushed});
        std::vector<RankId> ranks;
        if (problem.isEmpty()) {
            ranks = findSuspects(loaded.recording->timeline(), failed, keptFrom, RestoredRanks::kMostAtOnce,
                                 loaded.file.ranks);
        } else {
            ranks = firstRanks;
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
    std::set<RankId> queued(m_queue.begin(), m_queue.end());
    std::ranges::copy_if(ranks, std::back_inserter(m_queue),
                         [&](RankId rank) { return queued.insert(rank).second; });
    if (!m_awaitsImage) {
        requestImage();
    }
}

void FlightSave::requestImage() {
    m_patience.stop();
    for (; !m_finished && m_rank < m_queue.size(); ++m_rank, m_age = 0) {
        const auto link = m_links.find(m_queue[m_rank]);
        if (link == m_links.end() || !isConnected(link->second)) {
            emit said(tr("Rank %1 is not saved, because it has no agent any more, or does not exist.")
                          .arg(rankText(m_queue[m_rank])));
        } else if (m_age < kImagesPerRank) {
            link->second->requestRewind({{"do", "save"},
                                         {"age", std::to_string(m_age)},
                                         {"save", std::to_string(m_serial)},
                                         {"order", std::to_string(m_rank)}});
            m_signer = std::make_unique<ImageSigner>();
            m_awaitsImage = true;
            m_patience.start(kImagePatienceMs);
            return;
        }
    }
    if (m_queueIsComplete) {
        finish();
    }
}

void FlightSave::onData(RankId rank, agent::DataHeader header, const QByteArray& bytes) {
    using Kind = agent::DataHeader::Kind;
    if (!m_awaitsImage || m_queue[m_rank] != rank) {
        return;
    }
    const std::string_view view(bytes.constData(), std::size_t(bytes.size()));
    if (header.kind == Kind::NoImage) {
        const agent::RewindState& state = m_links[rank]->rewindState();
        const trace::DataLimit limit = state.limit != trace::DataLimit::None ? state.limit : state.refusal;
        if (!view.empty()) {
            skipRank(fromNative(std::string(view)));
        } else if (m_age == 0) {
            skipRank(tr("it %1").arg(state.explain(limit)));
        } else {
            skipRank(QString());
        }
    } else if (header.kind == Kind::ImageData || header.kind == Kind::ImageEnd) {
        const bool ends = header.kind == Kind::ImageEnd;
        if (!ends) {
            m_signer->add(view);
        }
        if (const QString problem =
                ends ? m_file.add(ChunkType::ImageEnd, rank, m_signer->finish(view), header.value)
                     : m_file.add(ChunkType::ImageData, rank, view, header.value);
            !problem.isEmpty()) {
            stop(problem);
            return;
        }
        m_bytes += view.size();
        emit advanced();
        m_patience.start(kImagePatienceMs);
        if (ends) {
            if (m_age++ == 0) {
                m_saved << rank.value();
            }
            m_awaitsImage = false;
            requestImage();
        }
    }
}

void FlightSave::skipRank(const QString& why) {
    if (!why.isEmpty()) {
        QString sentence;
        if (m_age == 0) {
            sentence = tr("Rank %1 is not saved, because %2.");
        } else if (m_age == 1) {
            sentence = tr("Rank %1 is saved only from its newest checkpoint, because %2.");
        } else {
            sentence = tr("Rank %1 will need a replay to reach its end, because %2.");
        }
        emit said(sentence.arg(rankText(m_queue[m_rank]), why));
    }
    ++m_rank;
    m_age = 0;
    m_awaitsImage = false;
    requestImage();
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
    m_awaitsImage = false;
    m_cancelled = true;
    if (!std::exchange(m_finished, true)) {
        emit finished();
    }
}

} // namespace stopline::replay
