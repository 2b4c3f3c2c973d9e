#include "replay/debugger/job/recorder/live_save.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/kept_sources.h"
#include "gdbmi/source/source_file.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/job/launch/input_tee.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/recorder/program_keeper.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/place_facts.h"
#include "replay/model/recording/recording_sites.h"
#include "replay/protocol/flight_protocol.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/staging_transfer.h"
#include "replay/protocol/trace_piece.h"
#include "replay/protocol/wire.h"
#include "tracelib/reader/call_sites.h"

#include <QDateTime>
#include <QDir>
#include <QDirIterator>
#include <QPointer>
#include <QSysInfo>

#include <vector>

#include <stopline_version.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr int kFetchPatienceMs = 60'000;
constexpr std::uint64_t kDataPieceBytes = 1 << 20;
static_assert(kDataPieceBytes <= seek::kMostPayloadBytes, "a shorter answer means the end of the stream");

std::int64_t nowSince1970() {
    return QDateTime::currentMSecsSinceEpoch() * 1'000'000;
}

/// A Source chunk for each file that has been edited since the launch, if the window has kept its text.
std::vector<std::string> editedSourceChunks() {
    std::vector<std::string> chunks;
    const std::string folder = source::keptSources();
    for (QDirIterator files(fromNative(folder), QDir::Files | QDir::Hidden, QDirIterator::Subdirectories);
         !folder.empty() && files.hasNext();) {
        const std::string path = toNative(files.next()).substr(folder.size());
        chunks.push_back(path + '\0' + source::readText(path));
    }
    return chunks;
}

} // namespace

LiveSave::LiveSave(RunToSave run)
    : m_run(std::move(run)), m_next(m_run.links.begin()),
      m_programs(std::make_shared<ProgramKeeper>(kDefaultProgramBytes)) {
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(this, [this] {
        m_fetch.reset();
        fail(tr("the agent of rank %1 does not answer").arg(rankText(m_next->first)));
    });
}

LiveSave::~LiveSave() {
    releaseImages();
}

void LiveSave::begin() {
    FlightLinks imaged;
    for (const int rank : m_run.imaged) {
        imaged.insert(*m_run.links.find(RankId(rank)));
    }
    const FlightFile file{[this](ChunkType type, RankId rank, std::string_view bytes,
                                 std::uint64_t position) { return add(type, rank.value(), bytes, position); },
                          [] { return QString(); }};
    FlightOptions options;
    options.ranks = FlightOptions::Ranks::Listed;
    options.listed = m_run.imaged;
    m_images =
        std::make_unique<FlightSave>(imaged, file, options, SaveOrder{.visited = m_run.visited}, nullptr);
    connect(m_images.get(), &FlightSave::said, this, &SessionSave::said);
    connect(m_images.get(), &FlightSave::advanced, this,
            [this] { emit progressed(tr("Saving: %1 MiB of images").arg(m_images->bytes() >> 20)); });
    connect(m_images.get(), &FlightSave::finished, this, &LiveSave::onImagesSaved, Qt::QueuedConnection);
}

void LiveSave::onImagesSaved() {
    m_saved = m_images->savedRanks();
    releaseImages();
    fetchRank();
}

void LiveSave::releaseImages() {
    for (const int rank : m_images ? m_run.imaged : std::vector<int>()) {
        if (const auto& one = m_run.links.at(RankId(rank)); one && one->connected()) {
            one->requestRewind(flight::ResumeRequest());
        }
    }
    m_images.reset();
}

void LiveSave::fetchRank() {
    m_patience.stop();
    m_fetch = std::make_unique<QObject>();
    if (writer().fault() != 0) {
        return fail(whyUnwritten());
    }
    if (m_next == m_run.links.end()) {
        return writeJob();
    }
    const auto lose = [this] { fail(tr("the job has ended meanwhile")); };
    if (link() == nullptr || !link()->connected()) {
        return lose();
    }
    emit progressed(tr("Saving: the calls of rank %1").arg(rankText(m_next->first)));
    m_patience.start(kFetchPatienceMs);
    connect(link(), &agent::AgentLink::closed, m_fetch.get(), lose);
    connect(link(), &QObject::destroyed, m_fetch.get(), lose);
    connect(link(), &agent::AgentLink::dataReceived, m_fetch.get(),
            [this](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind == agent::DataHeader::Kind::Blocks) {
                    onBlocks(bytes);
                }
            });
    link()->requestRewind(agent::commands::SendModules());
    link()->pullWithStaging([this, fetch = QPointer(m_fetch.get())](bool ok) {
        if (fetch && ok) {
            onPulled();
        }
    });
}

/// The link has let go of the blocks that are in the timeline, but the rank's buffer still has them.
void LiveSave::onPulled() {
    const trace::RankImage& pulled = link()->image();
    m_image = {pulled.header, {}, pulled.dictionary, pulled.comms, pulled.stops, {}, 0, {}};
    m_blocksEnd = 0;
    if (m_image.header.size() >= sizeof(trace::MappingHeader)) {
        const auto& header = *reinterpret_cast<const trace::MappingHeader*>(m_image.header.data());
        m_blocksEnd = header.blockLength.load();
        if (pulled.staging.size() == trace::kStagingBytes) {
            m_image.staging = pulled.staging;
        } else {
            agent::unpackStaging(
                {reinterpret_cast<const char*>(pulled.staging.data()), pulled.staging.size()}, header,
                m_image.staging);
        }
    }
    fetchBlocks();
}

void LiveSave::fetchBlocks() {
    const std::uint64_t have = m_image.blocksFrom + m_image.blocks.size();
    if (have >= m_blocksEnd) {
        m_data = {};
        m_data.calls = link()->status().replay.calls;
        m_stream = 0;
        return m_run.ask ? fetchData() : writeRank();
    }
    m_patience.start(kFetchPatienceMs);
    link()->requestRewind(agent::commands::SendBlocks{have});
}

void LiveSave::onBlocks(const QByteArray& bytes) {
    const std::optional<agent::TracePiece> piece = wire::decode<agent::TracePiece>(bytes.toStdString());
    if (piece && !piece->start.empty()) {
        const auto start = std::as_bytes(std::span(piece->start));
        m_image.blocks.clear();
        m_image.blocksFrom = piece->from;
        m_image.start.assign(start.begin(), start.end());
    }
    if (!piece || piece->blocks.empty() || piece->from != m_image.blocksFrom + m_image.blocks.size() ||
        piece->from > m_blocksEnd) {
        return fail(tr("the trace of rank %1 has been overwritten. Pause the job, or raise --keep")
                        .arg(rankText(m_next->first)));
    }
    const auto blocks = std::as_bytes(std::span(piece->blocks))
                            .first(std::min<std::uint64_t>(piece->blocks.size(), m_blocksEnd - piece->from));
    m_image.blocks.insert(m_image.blocks.end(), blocks.begin(), blocks.end());
    fetchBlocks();
}

void LiveSave::fetchData() {
    seek::LogRequest query;
    query.stream = int(m_stream);
    query.range = {m_data.bytes[m_stream], kDataPieceBytes};
    m_patience.start(kFetchPatienceMs);
    m_run.ask(m_next->first, query, [this, fetch = QPointer(m_fetch.get())](const seek::Answer& answer) {
        if (fetch) {
            onData(answer);
        }
    });
}

void LiveSave::onData(const seek::Answer& answer) {
    const int rank = m_next->first.value();
    if (!answer.error.empty()) {
        m_run.ask = {};
        return m_run.needsData ? fail(tr("rank %1 %2").arg(rank).arg(QString::fromStdString(answer.error)))
                               : writeRank();
    }
    const ChunkType type = m_stream == trace::kCallStream ? ChunkType::DataCalls : ChunkType::DataContents;
    const std::string piece = answer.result.as<seek::LogBytes>().value_or(seek::LogBytes()).bytes;
    if (const QString why = piece.empty() ? QString() : add(type, rank, piece, m_data.bytes[m_stream]);
        !why.isEmpty()) {
        return fail(why);
    }
    m_data.bytes[m_stream] += piece.size();
    if (piece.size() == kDataPieceBytes || ++m_stream < trace::kDataStreams) {
        return fetchData();
    }
    add(ChunkType::DataEnd, rank,
        encodeFileFields({{"version", std::to_string(trace::kDataLogVersion)},
                          {"calls", std::to_string(m_data.calls)},
                          {"bytes0", std::to_string(m_data.bytes[0])},
                          {"bytes1", std::to_string(m_data.bytes[1])},
                          {"limit", std::to_string(int(link()->rewindState().limit))}}));
    writeRank();
}

void LiveSave::writeRank() {
    const RankId rank = m_next->first;
    const agent::Hello& hello = link()->hello();
    const agent::RankStatus& status = link()->status();
    const QByteArray values = std::max(link()->values(), m_run.values[rank],
                                       [](const auto& a, const auto& b) { return a.size() < b.size(); });
    // The link has moved the times to this host's clock.
    add(ChunkType::Rank, rank.value(),
        encodeFileFields({{"job", QString::number(hello.job, 16).toStdString()},
                          {"rank", std::to_string(hello.rank)},
                          {"size", std::to_string(std::max(hello.size, hello.rank + 1))},
                          {"spawner", hello.spawner.toStdString()},
                          {"host", toNative(hello.host)},
                          {"program", toNative(hello.program)},
                          {"command", m_run.ask ? hello.command : ""},
                          {"threads", m_run.ask ? hello.threads : ""},
                          {"directory", toNative(hello.directory)}}));
    add(ChunkType::Modules, rank.value(), link()->modules());
    writer().addImage(rank.value(), m_image, true);
    add(ChunkType::Values, rank.value(), values.toStdString());
    m_run.values[rank] = values;
    add(ChunkType::Exit, rank.value(),
        encodeFileFields({{"status", std::to_string(status.ended ? status.waitStatus : -1)},
                          {"by", status.ended ? "" : "had not ended when the run was saved"}}));
    const std::vector<CodeModule> modules = parseModules(link()->modules());
    m_programs->add(modules, hello.remote ? std::vector<qint64>() : std::vector{hello.agentPid, status.pid});
    addSiteKeys(m_keys, modules, trace::callSitesOf(m_image), values);
    m_image = {};
    m_patience.stop();
    link()->disconnect(m_fetch.get());
    ++m_next;
    QMetaObject::invokeMethod(this, &LiveSave::fetchRank, Qt::QueuedConnection);
}

void LiveSave::writeJob() {
    const LaunchSpec& spec = m_run.spec;
    const std::int64_t now = nowSince1970();
    add(ChunkType::Job, -1,
        encodeFileFields({{"stopline", STOPLINE_VERSION},
                          {"command", toNative(launchWords(spec).join(u'\n'))},
                          {"directory", toNative(QDir(spec.workingDirectory).absolutePath())},
                          {"started", std::to_string(now)},
                          {"noted", std::to_string(spec.alsoNoted)},
                          {"excerpts", "1"},
                          {"recorder", QSysInfo::machineHostName().toStdString()},
                          {"ranks", std::to_string(m_run.links.size())}}));
    if (QFile input(spec.inputFile); spec.inputFile.isEmpty()) {
        add(ChunkType::Input, -1, (m_run.inputEnded ? "e" : "-") + m_run.input.toStdString());
    } else if (QFileInfo(input).isFile() && input.size() <= InputTee::kMostBytes &&
               input.open(QIODevice::ReadOnly)) {
        add(ChunkType::Input, -1, "e" + input.readAll().toStdString());
    }
    const auto rest = [this, now, runsAlone = !m_saved.isEmpty() || m_run.ask, programs = m_programs,
                       hasFailed = m_run.hasFailed, keys = std::move(m_keys), values = m_run.values,
                       outputs = std::move(m_run.outputs), places = m_run.places,
                       store = files::Settings::decode(m_run.files.toStdString())]() -> Result<FileFields> {
        constexpr qsizetype kMostOutput = 16 << 20;
        for (const auto& [rank, text] : outputs) {
            add(ChunkType::Output, rank, text.right(kMostOutput).toStdString());
        }
        add(ChunkType::Places, -1, places);
        PlaceReader variables;
        for (const auto& [rank, log] : values) {
            const std::string complete = variables.withFacts(log);
            if (std::ssize(complete) > log.size() && complete.size() <= kMaxChunkBytes) {
                add(ChunkType::Values, rank.value(), complete);
            }
        }
        if (store) { // after the traces, so that it covers them
            const QByteArray journal = copyJournal(files::Store(*store), file());
            keepOriginalsOf(journal);
            writer().addInPieces(ChunkType::Files, journal.toStdString());
        }
        add(ChunkType::Sites, -1, encodeSites(programs->resolve(keys, now)));
        const auto addOfJob = [this](ChunkType type, std::string_view bytes, std::uint64_t position) {
            return add(type, -1, bytes, position);
        };
        for (const std::string& chunk : editedSourceChunks()) {
            add(ChunkType::Source, -1, chunk);
        }
        QStringList remarks = runsAlone ? programs->storeCode(addOfJob) : QStringList();
        for (const QString& remark : remarks << programs->storeSources(addOfJob)) {
            QMetaObject::invokeMethod(
                this, [this, remark] { emit said(remark); }, Qt::QueuedConnection);
        }
        return FileFields{{"savedAtFailure", hasFailed ? "1" : "0"}};
    };
    finishWith(rest, true,
               m_saved.isEmpty()
                   ? tr(", without images")
                   : tr(", with images of %1 %2")
                         .arg(m_saved.size() == 1 ? tr("rank") : tr("ranks"), rankSetText(m_saved)));
}

} // namespace stopline::replay
