// Reads the file of a recording (see recording_file.h); every input is taken as hostile.
#pragma once

#include "replay/model/timeline/jobs.h"
#include "replay/model/recording/recording_file.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace stopline::replay {

/// Where a piece of a rank's blocks is in a file.
struct BlockPiece {
    std::uint64_t at = 0; ///< byte of the file
    std::uint32_t storedBytes = 0;
    std::uint32_t rawBytes = 0;
    std::uint32_t codec = 0; ///< ChunkCodec
};

/// Where a rank's data log is in a file.
struct StoredDataLog {
    std::uint32_t version = 0; ///< 0: there is none
    std::array<std::vector<BlockPiece>, trace::kDataStreams> pieces;
    std::array<std::uint64_t, trace::kDataStreams> bytes{};
    std::uint64_t calls = 0; ///< that the pieces cover
    trace::DataLimit limit = trace::DataLimit::None;
    bool damaged = false; ///< later pieces are missing
    std::string digest;   ///< an encoded verify::Digest; empty: there is none
};

/// Where an image is in a file. Its data is not read with the file; the description has a digest of it.
struct StoredImage {
    std::string description; ///< an encoded agent::CheckpointImage
    std::vector<BlockPiece> pieces;
    std::uint64_t event = 0; ///< of its checkpoint; 0 if the file does not say
};

/// Where a copy of a program or library is in a file.
struct StoredCode {
    std::string description; ///< see ChunkType::CodeEnd
    std::vector<BlockPiece> pieces;
};

/// A place at which the reading of a rank's blocks can begin.
struct Bookmark {
    std::uint64_t firstEvent = 0;
    std::size_t piecesBefore = 0;
    BlockPiece state; ///< a packed trace::HistoryStart
};

/// What a file says of one rank.
struct RecordedRank {
    std::string host;
    std::string program;
    std::vector<std::string> command; ///< the program and its arguments; stored with a data log, as the next two
    std::string threads;              ///< its OpenMP thread count
    StoredDataLog data;
    std::vector<StoredImage> images;
    std::vector<BlockPiece> unfinishedImage; ///< pieces that no description has followed
    std::string directory;
    JobKey job = kFirstJob;
    std::int32_t rank = 0; ///< in its job
    std::int32_t jobSize = 0;
    std::string spawner; ///< where its job was spawned, as spawnerOf() reads it; empty: the first job
    TimeNs clockOffset = 0; ///< to be added to its CLOCK_MONOTONIC; rebase() does
    std::vector<CodeModule> modules;
    trace::RankImage image; ///< header empty when nothing has been recorded
    std::vector<BlockPiece> pieces; ///< of its blocks, one behind the other, where they have been left in the file
    std::vector<Bookmark> bookmarks; ///< among those pieces
    std::uint64_t traceBytes = 0;   ///< that its events, dictionary and communicators take in the file
    bool present = false;   ///< the file names it
    bool ended = false;     ///< all that it has recorded is in the file, up to its last event
    int waitStatus = -1;    ///< as waitpid gives it; -1 unknown
    std::string values;     ///< times and random bytes that it asked for (tracelib/values.h)
    std::string endedBy;    ///< "killed by stopline after 60 s without a new call": who ended it is not the program; empty otherwise
    std::string faults;     ///< what was said of it while it was recorded, lines
    std::string stack;      ///< see ChunkType::Stack
};

/// Something in a file that is wrong.
struct FileProblem {
    std::int32_t rank = -1;  ///< -1: of the job, or unknown
    std::uint64_t chunk = 0; ///< counted from 1; 0: none in particular
    std::string text;        ///< names rank, chunk and what is missing by it; without the file's name
};

struct RecordingFile {
    std::uint32_t version = 0; ///< of the file's format
    std::string stopline;      ///< version of the program that wrote it
    std::vector<std::string> command;
    std::string directory;
    std::string recorder;
    std::int64_t started = 0; ///< ns since 1970
    std::int64_t took = 0;    ///< ns; 0 unknown
    int exitCode = -1;        ///< of the job; -1 unknown
    std::uint32_t noted = 0;  ///< trace::AlsoNoted bits
    std::string input;        ///< standard input that the job was given
    bool inputKnown = false;  ///< false: it was not recorded
    bool inputEnded = false;  ///< the job has seen its end
    std::string fileJournal;  ///< see ChunkType::Files; empty: files were not recorded
    std::string seal;         ///< see recording_seal.h
    bool stripped = false;    ///< a copy from which private contents were removed
    bool savedAtFailure = false; ///< a debugging run that was saved at a crash or a deadlock
    bool allowsExcerpts = false; ///< Its last events may be loaded alone. Files up to release 0.7.0 lack this.
    std::int32_t firstFailed = -1; ///< the rank that failed first; -1: none, or not recorded
    std::string lost;         ///< what could not be written; empty: nothing
    bool finished = false;    ///< it has its last chunk
    std::uint64_t chunks = 0; ///< sound ones
    std::vector<RecordedRank> ranks;
    SiteTable sites;
    std::map<std::string, std::string> sources; ///< the texts by their paths
    std::vector<StoredCode> code;
    std::map<std::int32_t, std::string> outputs; ///< by rank; -1: the launcher's
    std::string places;                          ///< see ChunkType::Places
    std::vector<FileProblem> problems;
    std::vector<std::string> saves; ///< see ChunkType::Save

    [[nodiscard]] std::int32_t rankCount() const { return static_cast<std::int32_t>(ranks.size()); }
    /// Which job each rank is of. Ranks that a file does not place are taken to be of the first job.
    [[nodiscard]] JobTable jobs() const;
};

/// Whether the blocks, which are most of a file, are read into the images or left in the file.
/// Skipped reads neither them nor the data logs.
enum class BlocksIn { Image, File, Skipped };

/// Reads all that is sound in the file into `file`. Empty, or why there is nothing to be read at all: it does
/// not exist, is none of ours, or is of another version (both versions are named). Damage is in
/// `file.problems`.
[[nodiscard]] std::string readRecordingFile(const std::string& path, RecordingFile& file, BlocksIn blocks = BlocksIn::Image,
                                            std::uint64_t fileBytes = UINT64_MAX);
/// The same of bytes in memory.
[[nodiscard]] std::string parseRecordingFile(std::string_view bytes, RecordingFile& file);

using ChunkVisitor = std::function<void(const ChunkHeader& header, std::string_view bytes)>;
/// Visits the sound chunks of a file, decompressed. Returns why the file cannot be read, or nothing.
[[nodiscard]] std::string forEachChunk(const std::string& path, const ChunkVisitor& visit);

/// Turns the clocks of all ranks into that of the recorder: origins and stops of the images are moved.
void rebaseClocks(RecordingFile& file);

} // namespace stopline::replay
