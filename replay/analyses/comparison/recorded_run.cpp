#include "replay/analyses/comparison/recorded_run.h"

#include "replay/model/recording/block_stream.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <utility>

namespace stopline::compare {

namespace {

/// Random access to one stream of a stored data log.
class StoredStream {
  public:
    StoredStream(const std::string& path, replay::FileBytes& file, std::span<const replay::BlockPiece> pieces,
                 std::uint64_t size)
        : m_path(path), m_file(file), m_pieces(pieces), m_size(size) {}

    std::string read(std::uint64_t position, std::uint64_t size) {
        std::string bytes;
        size = std::min(size, m_size - std::min(m_size, position));
        while (bytes.size() < size && seek(position + bytes.size())) {
            const replay::BlockPiece& piece = m_pieces[m_index];
            const std::uint64_t offset = position + bytes.size() - m_start;
            const std::uint64_t wanted = std::min(size - bytes.size(), piece.rawBytes - offset);
            const std::string_view part = piece.codec == std::uint32_t(replay::ChunkCodec::Stored)
                                              ? m_file.at(piece.at + offset, wanted)
                                              : std::string_view(unpacked()).substr(offset, wanted);
            if (part.size() != wanted) {
                throw CompareError(m_path + " changed while it was read");
            }
            bytes += part;
        }
        return bytes;
    }

  private:
    /// Reads are nearly sequential, so the search starts at the last piece.
    bool seek(std::uint64_t position) {
        while (position < m_start) {
            m_start -= m_pieces[--m_index].rawBytes;
        }
        while (m_index < m_pieces.size() && position - m_start >= m_pieces[m_index].rawBytes) {
            m_start += m_pieces[m_index++].rawBytes;
        }
        return m_index < m_pieces.size();
    }

    const std::string& unpacked() {
        if (std::exchange(m_unpackedIndex, m_index) != m_index) {
            const replay::BlockPiece& piece = m_pieces[m_index];
            if (!replay::unpackChunk(piece.codec, piece.rawBytes, m_file.at(piece.at, piece.storedBytes),
                                     m_unpacked)) {
                throw CompareError(m_path + " changed while it was read");
            }
        }
        return m_unpacked;
    }

    const std::string& m_path;
    replay::FileBytes& m_file;
    std::span<const replay::BlockPiece> m_pieces;
    std::uint64_t m_size;
    std::size_t m_index = 0;
    std::uint64_t m_start = 0; ///< of that piece in the stream
    std::size_t m_unpackedIndex = SIZE_MAX;
    std::string m_unpacked;
};

class RecordedRankSource final : public RankSource {
  public:
    RecordedRankSource(const std::string& path, replay::FileBytes& file, const replay::RecordedRank& recorded,
                       const replay::CallSites& sites, RankId rank)
        : m_path(path), m_sites(sites), m_rank(rank), m_clockOffset(recorded.clockOffset),
          m_contentsEnd(recorded.data.version == 0 || recorded.data.damaged
                            ? recorded.data.bytes[trace::kContentStream]
                            : UINT64_MAX),
          m_image(recorded.image),
          m_blocks(file, recorded.pieces, m_image), m_streams{{path, file, recorded.data.pieces[0],
                                                               recorded.data.bytes[0]},
                                                              {path, file, recorded.data.pieces[1],
                                                               recorded.data.bytes[1]}} {}

    SourceEvent next() override {
        while (m_next == m_reader.events().size()) {
            if (!decodeMore()) {
                return {};
            }
        }
        const trace::DecodedEvent& event = m_reader.events()[m_next];
        const trace::EventDetails& details = m_reader.details(event.details);
        m_site = details.site;
        return {m_reader.firstEvent().value() + m_next++, &details,
                m_reader.originNs() + m_clockOffset + event.execution};
    }

    trace::CommInfo comm(CommIndex index) override {
        return index.value() < m_reader.sharedComms().size() ? *m_reader.sharedComms()[index.value()]
                                                             : trace::CommInfo();
    }

    replay::SiteText site() override {
        replay::SiteText text = m_sites.of(m_rank, m_site);
        if (text.line == 0 && text.function.empty()) {
            text.function = m_sites.codeText(m_rank, m_site);
        }
        return text;
    }

    std::uint64_t firstRecord() override { return 0; }

    std::string read(std::size_t stream, std::uint64_t position, std::uint64_t size) override {
        return m_streams[stream].read(position, size);
    }

    std::uint64_t contentsEnd() const override { return m_contentsEnd; }

  private:
    bool decodeMore() {
        if (m_image.header.empty() || (m_started && !m_reader.behind() && m_blocks.atEnd())) {
            return false;
        }
        m_reader.discard(std::exchange(m_next, 0));
        m_reader.forgetDetails();
        std::string error = m_started && m_reader.behind() ? "" : m_blocks.advance(m_reader.blocksRead());
        m_started = true;
        error = error.empty() ? m_reader.update(m_image, 1) : error;
        if (error.empty() && m_reader.start() != nullptr) {
            error = "its first events were dropped; record again with a larger --keep";
        }
        if (!error.empty()) {
            throw CompareError(m_path + ", rank " + std::to_string(m_rank.value()) + ": " + error);
        }
        return true;
    }

    const std::string& m_path;
    const replay::CallSites& m_sites;
    RankId m_rank;
    TimeNs m_clockOffset;
    std::uint64_t m_contentsEnd;
    trace::RankImage m_image;
    replay::BlockStream m_blocks;
    trace::RankReader m_reader;
    bool m_started = false;
    std::size_t m_next = 0; ///< in the reader's events
    CodeAddress m_site;
    StoredStream m_streams[trace::kDataStreams];
};

} // namespace

RecordedRun::RecordedRun(const std::string& path) : m_path(path) {
    std::string error = m_disk.open(path);
    if (error.empty() && !m_disk.isRegular()) {
        error = "a comparison needs a regular file";
    }
    error = error.empty() ? replay::readRecordingFile(path, m_file, replay::BlocksIn::File) : error;
    if (error.empty() && m_file.finished && !m_file.problems.empty()) {
        error = m_file.problems.front().text;
    } else if (error.empty() && m_file.ranks.empty()) {
        error = m_file.finished ? "it has no ranks" : "the recording was cut off before its first rank";
    }
    if (!error.empty()) {
        throw CompareError(path + ": " + error);
    }
    for (const replay::RecordedRank& rank : m_file.ranks) {
        if (rank.job != kFirstJob) {
            throw CompareError(path + " has spawned processes, whose messages are not logged");
        }
        // The version follows a rank's data log, and its command precedes it.
        const bool logCutOff = !damage().empty() && (!rank.present || !rank.command.empty());
        if (rank.data.version == 0 && !logCutOff) {
            throw CompareError(path + (m_file.finished ? "" : " was cut off, and") +
                               " has no message contents. Record it with --data=all" +
                               (m_file.places.empty() ? "" : ", or save it with `keep-good`"));
        }
        if (rank.data.version > trace::kDataLogVersion) {
            throw CompareError(path + " has a data log of version " + std::to_string(rank.data.version) +
                               ", which needs a newer Stopline");
        }
    }
    m_sites = replay::CallSites(m_file);
}

std::uint64_t RecordedRun::eventCount() const {
    std::uint64_t sum = 0;
    for (const replay::RecordedRank& rank : m_file.ranks) {
        if (std::uint64_t count = 0; rank.image.header.size() >= sizeof(trace::MappingHeader)) {
            std::memcpy(&count, rank.image.header.data() + offsetof(trace::MappingHeader, eventCount),
                        sizeof count);
            sum += count;
        }
    }
    return sum;
}

RankEnding RecordedRun::ending(RankId rank) const {
    const replay::RecordedRank& recorded = m_file.ranks.at(std::size_t(rank.value()));
    std::uint32_t recordingOff = 0;
    if (recorded.image.header.size() >= sizeof(trace::MappingHeader)) {
        std::memcpy(&recordingOff,
                    recorded.image.header.data() + offsetof(trace::MappingHeader, recordingOff),
                    sizeof recordingOff);
    }
    if (recordingOff != 0 || (!m_file.lost.empty() && !recorded.ended) ||
        (!m_file.finished && !recorded.ended) ||
        (recorded.waitStatus == -1 && (!m_file.finished || !m_file.places.empty()))) {
        return RankEnding::CutOff;
    }
    return m_file.firstFailed == rank.value() ? RankEnding::FailedFirst : RankEnding::Ended;
}

std::vector<std::string> RecordedRun::damage() const {
    const std::string name = std::filesystem::path(m_path).filename().string() + ": ";
    std::vector<std::string> texts;
    texts.reserve(m_file.problems.size());
    for (const replay::FileProblem& problem : m_file.problems) {
        texts.push_back(name + problem.text);
    }
    if (!m_file.lost.empty()) {
        texts.push_back(name +
                        "the recording was cut off, as it could not be written in full: " + m_file.lost);
    }
    return texts;
}

std::string RecordedRun::program() const {
    return std::filesystem::path(m_file.ranks.front().directory) / m_file.ranks.front().program;
}

std::unique_ptr<RankSource> RecordedRun::open(RankId rank) {
    return std::make_unique<RecordedRankSource>(m_path, m_disk, m_file.ranks.at(std::size_t(rank.value())),
                                                m_sites, rank);
}

} // namespace stopline::compare
