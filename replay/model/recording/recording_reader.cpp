#include "replay/model/recording/recording_reader.h"

#include "tracelib/format/history_start.h"
#include "replay/model/recording/block_stream.h"
#include "replay/model/recording/file_bytes.h"
#include "replay/model/recording/image_space.h"
#include "replay/model/recording/stored_contributions.h"
#include "tracelib/reader/clock_shift.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

namespace stopline::replay {

namespace {

std::uint32_t crc(std::string_view bytes) {
    return static_cast<std::uint32_t>(
        crc32_z(crc32_z(0, nullptr, 0), reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

std::vector<std::string> lines(const std::string& text, char end = '\n') {
    std::vector<std::string> all;
    std::istringstream in(text);
    for (std::string line; std::getline(in, line, end);) {
        all.push_back(line);
    }
    return all;
}

void append(std::vector<std::byte>& to, std::string_view bytes) {
    const auto* from = reinterpret_cast<const std::byte*>(bytes.data());
    to.insert(to.end(), from, from + bytes.size());
}

void assign(std::vector<std::byte>& to, std::string_view bytes) {
    to.clear();
    append(to, bytes);
}

/// Parts that are streams: behind a damaged piece nothing fits any more.
constexpr bool continues(ChunkType type) {
    return type == ChunkType::Dictionary || type == ChunkType::Comms || type == ChunkType::Stops ||
           type == ChunkType::Blocks;
}

/// Where the blocks behind a start stood; not 0, which is the start of all.
std::uint64_t positionOf(std::vector<std::byte>& start) {
    std::uint64_t position = 1;
    static_assert(offsetof(trace::HistoryStart, position) == 0);
    if (start.size() >= sizeof position) {
        std::memcpy(&position, start.data(), sizeof position);
        position = std::max<std::uint64_t>(position, 1);
        std::memcpy(start.data(), &position, sizeof position);
    }
    return position;
}

class Parser {
  public:
    Parser(FileBytes& bytes, RecordingFile& file, BlocksIn blocks, ChunkVisitor visit = {})
        : m_bytes(bytes), m_file(file), m_blocks(blocks), m_visit(std::move(visit)) {}

    std::string run() {
        FileHeader header;
        const std::string_view first = m_bytes.at(0, sizeof header);
        if (first.size() < sizeof header) {
            return first.empty() ? "it is empty" : "it is too short to be a recording";
        }
        std::memcpy(&header, first.data(), sizeof header);
        if (header.magic != kFileMagic) {
            return "it is not a Stopline recording";
        }
        m_file.version = header.version;
        if (header.version != kFileVersion || header.chunkHeaderBytes != sizeof(ChunkHeader)) {
            return "it has format version " + std::to_string(header.version) +
                   "; this Stopline reads version " + std::to_string(kFileVersion) +
                   ": open it with the Stopline that wrote it, or record anew";
        }
        m_at = sizeof header;
        while (m_at < m_bytes.size() && chunk()) {
        }
        for (const auto& [number, chunk] : m_contributions) {
            appendContributions(rank(number).values, chunk);
        }
        // Behind missing blocks, or with missing words, the events of the staging area mean nothing.
        for (const auto& [number, type] : m_lost) {
            if (number >= 0 && type != static_cast<std::uint32_t>(ChunkType::Stops)) {
                rank(number).ended = false;
                rank(number).image.staging.clear();
            }
        }
        if (!m_file.finished) {
            problem(-1, 0,
                    "the file does not have its last chunk: the recording was cut off, and what came behind "
                    "chunk " +
                        std::to_string(m_number) + " is missing");
        }
        return {};
    }

  private:
    void problem(std::int32_t rank, std::uint64_t number, const std::string& text) {
        m_file.problems.push_back({rank, number, text});
    }

    [[nodiscard]] std::string name(const ChunkHeader& header) const {
        return (header.rank >= 0 ? "rank " + std::to_string(header.rank) + ", " : std::string()) + "chunk " +
               std::to_string(m_number) + " (" + chunkName(header.type) + ", byte " + std::to_string(m_at) +
               ")";
    }

    [[nodiscard]] bool headerAt(std::uint64_t at, ChunkHeader& header) const {
        const std::string_view bytes = m_bytes.at(at, sizeof header);
        if (bytes.size() < sizeof header) {
            return false;
        }
        std::memcpy(&header, bytes.data(), sizeof header);
        return header.magic == kChunkMagic &&
               header.headerSum == crc(bytes.substr(0, offsetof(ChunkHeader, headerSum))) &&
               header.rawBytes <= kMaxChunkBytes && header.rank >= -1 && header.rank <= kMaxFileRank;
    }

    /// One chunk, and what lies damaged before it; false at the end.
    bool chunk() {
        ++m_number;
        ChunkHeader header;
        if (!headerAt(m_at, header)) {
            return findNext();
        }
        const std::uint64_t begin = m_at + sizeof header;
        if (const auto type = static_cast<ChunkType>(header.type);
            m_blocks == BlocksIn::Skipped &&
            (type == ChunkType::Blocks || type == ChunkType::DataCalls || type == ChunkType::DataContents)) {
            m_at = begin + header.storedBytes;
            return true;
        }
        if (header.type == static_cast<std::uint32_t>(ChunkType::ImageData) && header.rank >= 0 && !m_visit &&
            begin + header.storedBytes <= m_bytes.size()) {
            std::vector<BlockPiece>& pieces = rank(header.rank).unfinishedImage;
            pieces.resize(header.position == 0 ? 0 : pieces.size());
            pieces.push_back({begin, header.storedBytes, header.rawBytes, header.codec});
            m_at = begin + header.storedBytes;
            return true;
        }
        if (header.type == static_cast<std::uint32_t>(ChunkType::ImageSpace) && header.rank >= 0) {
            return takeImageSpace(header, begin);
        }
        if (header.type == static_cast<std::uint32_t>(ChunkType::CodeData) && !m_visit &&
            begin + header.storedBytes <= m_bytes.size()) {
            m_codePieces.resize(header.position == 0 ? 0 : m_codePieces.size());
            m_codePieces.push_back({begin, header.storedBytes, header.rawBytes, header.codec});
            m_at = begin + header.storedBytes;
            return true;
        }
        const std::string_view stored = m_bytes.at(begin, header.storedBytes);
        if (stored.size() < header.storedBytes) {
            problem(header.rank, m_number, name(header) + ": it is cut off" + consequence(header));
            lose(header);
            return false;
        }
        std::string raw;
        if (crc(stored) != header.contentSum) {
            problem(header.rank, m_number, name(header) + ": its checksum is wrong" + consequence(header));
            lose(header);
        } else if (!unpackChunk(header.codec, header.rawBytes, stored, raw)) {
            problem(header.rank, m_number,
                    name(header) + ": it cannot be decompressed" + consequence(header));
            lose(header);
        } else if (!m_lost.contains({header.rank, header.type})) {
            ++m_file.chunks;
            m_piece = {begin, header.storedBytes, header.rawBytes, header.codec};
            const std::string_view bytes = header.codec == 0 ? stored : std::string_view(raw);
            m_visit ? m_visit(header, bytes) : take(header, bytes);
        }
        m_at = begin + header.storedBytes;
        return true;
    }

    /// A visitor gets the space as ImageData chunks.
    bool takeImageSpace(const ChunkHeader& header, std::uint64_t begin) {
        constexpr std::uint64_t kPieceBytes = 1 << 20;
        const ImageSpace space = ImageSpace::after(begin, header.storedBytes, std::min(header.position, m_bytes.size()));
        if (space.offset + space.bytes > m_bytes.size()) {
            problem(header.rank, m_number, name(header) + ": it is cut off");
            return false;
        }
        std::vector<BlockPiece> pieces;
        for (std::uint64_t at = 0; at < space.bytes; at += kPieceBytes) {
            const auto size = static_cast<std::uint32_t>(std::min(kPieceBytes, space.bytes - at));
            pieces.push_back({space.offset + at, size, size, 0});
            if (m_visit) {
                m_visit({.type = static_cast<std::uint32_t>(ChunkType::ImageData), .rank = header.rank, .position = at},
                        m_bytes.at(space.offset + at, size));
            }
        }
        rank(header.rank).unfinishedImage = std::move(pieces);
        m_at = space.end();
        return true;
    }

    /// Behind a damaged header: the next sound one.
    bool findNext() {
        std::array<char, sizeof(kChunkMagic)> magic{};
        std::memcpy(magic.data(), &kChunkMagic, sizeof kChunkMagic);
        const std::string_view wanted(magic.data(), magic.size());
        ChunkHeader header;
        std::uint64_t next = m_at;
        do {
            next = m_bytes.find(wanted, next + 1);
        } while (next < m_bytes.size() && !headerAt(next, header));
        const bool found = next < m_bytes.size();
        const std::uint64_t end = next;
        problem(-1, m_number,
                "chunk " + std::to_string(m_number) + " (byte " + std::to_string(m_at) +
                    "): its header is damaged; " + std::to_string(end - m_at) +
                    " bytes are left out, of an unknown rank");
        // Whose stream it was a part of cannot be told: the next piece of that stream finds the gap.
        m_at = end;
        return found;
    }

    [[nodiscard]] std::string consequence(const ChunkHeader& header) const {
        const auto type = static_cast<ChunkType>(header.type);
        return continues(type) && header.rank >= 0
                   ? "; what rank " + std::to_string(header.rank) + " did from there on is missing"
                   : "";
    }

    void lose(const ChunkHeader& header) {
        if (continues(static_cast<ChunkType>(header.type))) {
            m_lost.insert({header.rank, header.type});
        }
    }

    RecordedRank& rank(std::int32_t number) {
        const auto index = static_cast<std::size_t>(number);
        if (m_file.ranks.size() <= index) {
            m_file.ranks.resize(index + 1);
        }
        m_file.ranks[index].present = true;
        return m_file.ranks[index];
    }

    void take(const ChunkHeader& header, std::string_view bytes) {
        const auto type = static_cast<ChunkType>(header.type);
        if (type == ChunkType::Output) {
            m_file.outputs[header.rank] = bytes;
            return;
        }
        if (type == ChunkType::Save) {
            m_file.saves.emplace_back(bytes);
            return;
        }
        if (header.rank < 0) {
            takeJob(type, header, bytes);
            return;
        }
        if (type == ChunkType::Stack) {
            rank(header.rank).stack = bytes;
            return;
        }
        if (type == ChunkType::Contributions) {
            m_contributions.emplace_back(header.rank, bytes);
            return;
        }
        if (type >= ChunkType::DataCalls && type <= ChunkType::DataDigest) {
            takeData(header, bytes);
            return;
        }
        if (type == ChunkType::ImageEnd) {
            RecordedRank& owner = rank(header.rank);
            owner.images.push_back({std::string(bytes), std::exchange(owner.unfinishedImage, {}), header.position});
            return;
        }
        if (type == ChunkType::Bookmark) {
            constexpr std::size_t kAt = offsetof(trace::HistoryStart, firstEvent);
            RecordedRank& owner = rank(header.rank);
            if (Bookmark mark{0, owner.pieces.size(), m_piece};
                !owner.pieces.empty() && header.position == m_taken[header.rank] && bytes.size() >= kAt + sizeof mark.firstEvent) {
                std::memcpy(&mark.firstEvent, &bytes[kAt], sizeof mark.firstEvent);
                owner.bookmarks.push_back(mark);
            }
            return;
        }
        if ((header.type < static_cast<std::uint32_t>(ChunkType::Rank) ||
             header.type > static_cast<std::uint32_t>(ChunkType::Exit)) &&
            type != ChunkType::Values && type != ChunkType::Start) {
            return; // of a later version
        }
        RecordedRank& one = rank(header.rank);
        if (type == ChunkType::Blocks || type == ChunkType::Staging || type == ChunkType::Dictionary || type == ChunkType::Comms) {
            one.traceBytes += header.storedBytes;
        }
        switch (type) {
        case ChunkType::Rank: {
            const FileFields fields = decodeFileFields(bytes);
            one.host = fileField(fields, "host");
            one.program = fileField(fields, "program");
            one.command = lines(fileField(fields, "command"), '\0');
            one.threads = fileField(fields, "threads");
            one.directory = fileField(fields, "directory");
            one.job = std::strtoull(fileField(fields, "job").c_str(), nullptr, 16);
            one.rank = static_cast<std::int32_t>(std::clamp<std::int64_t>(fileNumber(fields, "rank", header.rank), 0, kMaxFileRank));
            one.jobSize = static_cast<std::int32_t>(std::clamp<std::int64_t>(fileNumber(fields, "size", 0), 0, kMaxFileRank));
            one.spawner = fileField(fields, "spawner");
            one.clockOffset = fileNumber(fields, "clock", 0);
            break;
        }
        case ChunkType::Modules:
            one.modules = parseModules(bytes);
            break;
        case ChunkType::Header:
            assign(one.image.header, bytes);
            // Behind it, staging areas of other moments say nothing.
            one.image.staging.clear();
            break;
        case ChunkType::Staging:
            if (bytes.size() == trace::kStagingBytes) {
                assign(one.image.staging, bytes);
                if (m_blocks == BlocksIn::Skipped) {
                    dropUnusedStaging(one.image);
                }
                one.ended = true;
            }
            break;
        case ChunkType::Dictionary:
            goOn(header, one.image.dictionary, bytes);
            break;
        case ChunkType::Comms:
            goOn(header, one.image.comms, bytes);
            break;
        case ChunkType::Stops:
            goOn(header, one.image.stops, bytes);
            break;
        case ChunkType::Start:
            assign(one.image.start, bytes);
            one.image.blocks.clear();
            one.pieces.clear();
            one.bookmarks.clear();
            m_taken[header.rank] = 0;
            one.image.blocksFrom = positionOf(one.image.start);
            m_lost.erase({header.rank, static_cast<std::uint32_t>(ChunkType::Blocks)});
            break;
        case ChunkType::Blocks:
            if (m_blocks == BlocksIn::Image) {
                goOn(header, one.image.blocks, bytes);
            } else if (isNext(header, m_taken[header.rank])) {
                m_taken[header.rank] += bytes.size();
                one.pieces.push_back(m_piece);
            }
            break;
        case ChunkType::Values:
            one.values = bytes;
            break;
        case ChunkType::Exit: {
            const FileFields fields = decodeFileFields(bytes);
            one.waitStatus = static_cast<int>(fileNumber(fields, "status", -1));
            one.endedBy = fileField(fields, "by");
            one.faults = fileField(fields, "faults");
            break;
        }
        default:
            break;
        }
    }

    void takeData(const ChunkHeader& header, std::string_view bytes) {
        StoredDataLog& log = rank(header.rank).data;
        const std::size_t stream = header.type - static_cast<std::uint32_t>(ChunkType::DataCalls);
        if (stream < trace::kDataStreams) {
            if (header.position == log.bytes.at(stream)) {
                log.pieces.at(stream).push_back(m_piece);
                log.bytes.at(stream) += bytes.size();
            }
            return;
        }
        if (header.type == static_cast<std::uint32_t>(ChunkType::DataDigest)) {
            log.digest = bytes;
            return;
        }
        const FileFields fields = decodeFileFields(bytes);
        const auto number = [&fields](const char* field) { return static_cast<std::uint64_t>(fileNumber(fields, field, 0)); };
        log.version = static_cast<std::uint32_t>(number("version"));
        log.limit = static_cast<trace::DataLimit>(number("limit"));
        log.damaged = number("bytes0") != log.bytes[0] || number("bytes1") != log.bytes[1];
        log.calls = log.damaged ? log.calls : number("calls");
    }

    /// A piece of a stream, if the one before it is there.
    void goOn(const ChunkHeader& header, std::vector<std::byte>& stream, std::string_view bytes) {
        if (isNext(header, stream.size())) {
            append(stream, bytes);
        }
    }

    bool isNext(const ChunkHeader& header, std::uint64_t position) {
        if (header.position == position) {
            return true;
        }
        problem(header.rank, m_number,
                name(header) + ": the piece before it is missing" + consequence(header));
        lose(header);
        return false;
    }

    void takeJob(ChunkType type, const ChunkHeader& header, std::string_view bytes) {
        if (type == ChunkType::Sites) {
            if (!decodeSites(bytes, m_file.sites)) {
                problem(-1, m_number,
                        name(header) + ": it contradicts itself; some calls have no source line");
            }
            return;
        }
        if (type == ChunkType::CodeEnd) {
            m_file.code.push_back({std::string(bytes), std::exchange(m_codePieces, {})});
            return;
        }
        if (type == ChunkType::Places) {
            m_file.places = bytes;
            return;
        }
        if (type == ChunkType::Files) {
            m_file.fileJournal += bytes;
            return;
        }
        if (const std::size_t end = bytes.find('\0'); type == ChunkType::Source && end != std::string_view::npos) {
            m_file.sources[std::string(bytes.substr(0, end))] = bytes.substr(end + 1);
            return;
        }
        if (type == ChunkType::Input && !bytes.empty()) {
            m_file.inputKnown = true;
            m_file.inputEnded = bytes.front() == 'e';
            m_file.input = bytes.substr(1);
            return;
        }
        if (type != ChunkType::Job && type != ChunkType::End) {
            return;
        }
        const FileFields fields = decodeFileFields(bytes);
        if (type == ChunkType::End) {
            m_file.finished = true;
            m_file.took = fileNumber(fields, "took", 0);
            m_file.exitCode = static_cast<int>(fileNumber(fields, "code", -1));
            m_file.firstFailed = static_cast<std::int32_t>(fileNumber(fields, "failed", -1));
            m_file.savedAtFailure = fileNumber(fields, "savedAtFailure", 0) != 0;
            m_file.seal = fileField(fields, "seal");
            m_file.lost = fileField(fields, "lost");
            return;
        }
        m_file.stopline = fileField(fields, "stopline");
        m_file.command = lines(fileField(fields, "command"));
        m_file.directory = fileField(fields, "directory");
        m_file.stripped = fileNumber(fields, "stripped", 0) != 0;
        m_file.allowsExcerpts = fileNumber(fields, "excerpts", 0) != 0;
        m_file.recorder = fileField(fields, "recorder");
        m_file.noted = static_cast<std::uint32_t>(std::clamp<std::int64_t>(fileNumber(fields, "noted", 0), 0, 0xff));
        m_file.started = fileNumber(fields, "started", 0);
        const auto count = fileNumber(fields, "ranks", 0);
        if (count > 0 && count <= kMaxFileRank && m_file.ranks.size() < static_cast<std::size_t>(count)) {
            m_file.ranks.resize(static_cast<std::size_t>(count));
        }
    }

    FileBytes& m_bytes;
    RecordingFile& m_file;
    BlocksIn m_blocks;
    std::vector<std::pair<std::int32_t, std::string>> m_contributions; ///< the value logs may come later
    ChunkVisitor m_visit; ///< if set, it gets the chunks instead of m_file
    BlockPiece m_piece;                           ///< the chunk that is taken
    std::vector<BlockPiece> m_codePieces;         ///< that no description has followed yet
    std::map<std::int32_t, std::uint64_t> m_taken; ///< by rank: bytes of blocks that are left in the file
    std::uint64_t m_at = 0;
    std::uint64_t m_number = 0;
    std::set<std::pair<std::int32_t, std::uint32_t>> m_lost; ///< streams with a damaged piece
};

} // namespace

std::string parseRecordingFile(std::string_view bytes, RecordingFile& file) {
    MemoryBytes memory(bytes);
    return Parser(memory, file, BlocksIn::Image).run();
}

std::string readRecordingFile(const std::string& path, RecordingFile& file, BlocksIn blocks, std::uint64_t fileBytes) {
    DiskBytes disk;
    if (std::string wrong = disk.open(path); !wrong.empty()) {
        return wrong;
    }
    if (!disk.isRegular()) { // a pipe
        std::ifstream in(path, std::ios::binary);
        std::ostringstream all;
        all << in.rdbuf();
        return in.bad() ? "it cannot be read" : parseRecordingFile(std::move(all).str(), file);
    }
    disk.endAt(fileBytes);
    std::string wrong = Parser(disk, file, blocks).run();
    return disk.failed() ? "it cannot be read" : wrong;
}

std::string forEachChunk(const std::string& path, const ChunkVisitor& visit) {
    DiskBytes disk;
    RecordingFile unused;
    std::string wrong = disk.open(path);
    wrong = wrong.empty() ? Parser(disk, unused, BlocksIn::File, visit).run() : wrong;
    return disk.failed() ? "it cannot be read" : wrong;
}

void rebaseClocks(RecordingFile& file) {
    for (RecordedRank& rank : file.ranks) {
        trace::shiftClock(rank.image, rank.clockOffset);
        rank.clockOffset = 0;
    }
}

} // namespace stopline::replay
