#include "replay/model/recording/recording_writer.h"

#include "tracelib/format/history_start.h"

#include <zlib.h>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

namespace stopline::replay {

namespace {

/// Below this, compression gains nothing.
constexpr std::size_t kWorthCompressing = 64;
/// A job's end leaves a few seconds for all ranks. zlib needs 0.1 ms for any chunk, and up to 2 ms for a staging
/// area. So further ranks store their small chunks, and only the runs in their staging areas are compressed.
constexpr std::int32_t kRanksFullyCompressed = 256;
constexpr std::size_t kSmallChunkBytes = 2048;
/// Kept back on the disk for the last chunks: staging areas, exits, call sites.
constexpr off_t kReserveBytes = 256 * 1024;
constexpr off_t kEndBytes = 8 * 1024; // two pages: the chunk that ends a file takes less than one, and may lie across
/// Pieces of blocks are at most this long, or one block.
constexpr std::size_t kBlockPiece = 1u << 20;

std::uint32_t crc(const void* bytes, std::size_t count) {
    return static_cast<std::uint32_t>(
        crc32_z(crc32_z(0, nullptr, 0), static_cast<const Bytef*>(bytes), count));
}

/// Returns a zlib stream that searches only for runs of one byte. It is empty if zlib has no memory.
std::string deflatedRuns(std::string_view bytes) {
    constexpr int kWindowBits = 12; // A small window and a small table are quick to set up and to slide.
    constexpr int kMemoryLevel = 4;
    z_stream stream{};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, kWindowBits, kMemoryLevel, Z_RLE) != Z_OK) {
        return {};
    }
    std::string packed(deflateBound(&stream, bytes.size()), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = uInt(bytes.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = uInt(packed.size());
    packed.resize(deflate(&stream, Z_FINISH) == Z_STREAM_END ? stream.total_out : 0);
    deflateEnd(&stream);
    return packed;
}

std::string folderOf(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    return slash == std::string::npos ? "." : slash == 0 ? "/" : path.substr(0, slash);
}

/// The whole staging area, without what is left in it of earlier events: that only takes room. It is empty if
/// the image has none.
std::string usedStaging(const trace::RankImage& image) {
    const auto word = [&image](std::size_t offset) {
        std::uint32_t value = 0;
        std::memcpy(&value, image.header.data() + offset, sizeof value);
        return std::size_t{value};
    };
    const std::string_view staged(reinterpret_cast<const char*>(image.staging.data()), image.staging.size());
    const std::size_t ids = word(offsetof(trace::MappingHeader, stagedIds));
    const std::size_t times = word(offsetof(trace::MappingHeader, stagedTimes));
    if (ids + times > staged.size() || staged.size() > trace::kStagingBytes) {
        return std::string(staged.size() == trace::kStagingBytes ? staged : std::string_view());
    }
    std::string bytes(trace::kStagingBytes, '\0');
    staged.copy(bytes.data(), ids);
    staged.copy(bytes.data() + bytes.size() - times, times, staged.size() - times);
    return bytes;
}

std::string_view view(const std::vector<std::byte>& bytes, std::size_t from, std::size_t to) {
    return {reinterpret_cast<const char*>(bytes.data()) + from, to - from};
}

/// Returns the event that follows a packed trace::HistoryStart, or 0 if that is cut off.
std::uint64_t firstEventAfter(std::string_view start) {
    constexpr std::size_t kAt = offsetof(trace::HistoryStart, firstEvent);
    std::uint64_t first = 0;
    if (start.size() >= kAt + sizeof first) {
        std::memcpy(&first, start.data() + kAt, sizeof first);
    }
    return first;
}

/// A file without a name, gone when we are, that takes so much room. Where there is none of it, or no such thing, -1.
int reserve(const std::string& folder, off_t bytes) {
    const int file = ::open(folder.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
    if (file >= 0 && ::posix_fallocate(file, 0, bytes) != 0) {
        ::close(file);
        return -1;
    }
    return file;
}

int createAnew(const std::string& path, mode_t mode) {
    ::unlink(path.c_str());
    return ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
}

void release(int& reserve) {
    if (reserve >= 0) {
        ::close(reserve);
        reserve = -1;
    }
}

} // namespace

RecordingWriter::~RecordingWriter() {
    releaseReserve();
    release(m_endReserve);
    if (m_fd >= 0) {
        ::close(m_fd);
    }
}

std::string RecordingWriter::open(const std::string& target) {
    struct stat info {};
    if (::stat(target.c_str(), &info) == 0 && !S_ISREG(info.st_mode)) {
        return target + " is no file";
    }
    m_target = target;
    m_part = target + ".part";
    struct stat earlier {};
    for (int number = 2; ::lstat(m_part.c_str(), &earlier) == 0; ++number) {
        m_part = target + ".part" + std::to_string(number);
    }
    // An empty trial file shows what the umask or a default ACL grants. Others may have opened it, so it is not used.
    m_sharedMode = S_ISREG(info.st_mode) ? info.st_mode | S_IRUSR | S_IWUSR : DEFFILEMODE;
    int trial = createAnew(m_part, DEFFILEMODE);
    m_sharedMode &= ::fstat(trial, &info) == 0 ? info.st_mode & DEFFILEMODE : S_IRUSR | S_IWUSR;
    release(trial);
    m_fd = createAnew(m_part, S_IRUSR | S_IWUSR);
    if (m_fd < 0) {
        return m_part + ": " + std::strerror(errno);
    }
    m_endReserve = reserve(folderOf(target), kEndBytes);
    for (off_t bytes = kReserveBytes; m_reserve < 0 && bytes > kEndBytes; bytes /= 2) {
        m_reserve = reserve(folderOf(target), bytes);
    }
    const FileHeader header;
    if (!write(&header, sizeof header)) {
        const int error = m_fault;
        discard();
        return m_part + ": " + std::strerror(error);
    }
    m_size = sizeof header;
    return {};
}

void RecordingWriter::takeUsualPartName() {
    if (const std::string usual = m_target + ".part"; std::rename(m_part.c_str(), usual.c_str()) == 0) {
        m_part = usual;
    }
}

void RecordingWriter::share() const {
    ::fchmod(m_fd, m_sharedMode);
}

void RecordingWriter::releaseReserve() {
    release(m_reserve);
}

bool RecordingWriter::continueIn(int copy) {
    return ::lseek(copy, 0, SEEK_END) == static_cast<off_t>(m_size) && ::dup3(copy, m_fd, O_CLOEXEC) >= 0;
}

void RecordingWriter::discard() {
    releaseReserve();
    release(m_endReserve);
    if (m_fd >= 0) {
        ::close(m_fd);
        m_fd = -1;
        m_fault = ENOSPC; // A job that goes on has lost its recording to a full disk.
        ::unlink(m_part.c_str());
    }
}

/// All or nothing: what is left of a chunk that did not fit is cut off again.
bool RecordingWriter::write(const void* bytes, std::size_t count) {
    const char* from = static_cast<const char*>(bytes);
    while (count > 0) {
        const ssize_t done = ::write(m_fd, from, count);
        if (done < 0 && errno == EINTR) {
            continue;
        }
        if (done <= 0) {
            m_fault = done < 0 ? errno : ENOSPC;
            return false;
        }
        from += done;
        count -= static_cast<std::size_t>(done);
    }
    return true;
}

bool RecordingWriter::add(ChunkType type, std::int32_t rank, std::string_view bytes, std::uint64_t position) {
    if (m_fd < 0 || bytes.size() > kMaxChunkBytes) {
        return false;
    }
    if (type == ChunkType::End) {
        release(m_endReserve);
    }
    ChunkHeader header;
    header.type = static_cast<std::uint32_t>(type);
    header.rank = rank;
    header.position = position;
    header.rawBytes = static_cast<std::uint32_t>(bytes.size());
    std::string packed;
    std::string_view stored = bytes;
    const bool isHurried =
        rank >= kRanksFullyCompressed && (type == ChunkType::Staging || bytes.size() <= kSmallChunkBytes);
    if (isHurried && type == ChunkType::Staging) {
        packed = deflatedRuns(bytes);
        if (!packed.empty() && packed.size() < bytes.size()) {
            header.codec = static_cast<std::uint32_t>(ChunkCodec::Zlib);
            stored = packed;
        }
    }
    // Message contents are large and mostly floating-point numbers: zlib would be slow and gain little.
    // A save has no time for compressing code.
    if (!isHurried && type != ChunkType::Blocks && type != ChunkType::DataContents && type != ChunkType::ImageData &&
        type != ChunkType::CodeData && bytes.size() >= kWorthCompressing) {
        uLongf size = compressBound(static_cast<uLong>(bytes.size()));
        packed.resize(size);
        if (compress2(reinterpret_cast<Bytef*>(packed.data()), &size,
                      reinterpret_cast<const Bytef*>(bytes.data()), static_cast<uLong>(bytes.size()),
                      type == ChunkType::DataCalls ? 1 : 6) == Z_OK &&
            size < bytes.size()) {
            header.codec = static_cast<std::uint32_t>(ChunkCodec::Zlib);
            stored = std::string_view(packed.data(), size);
        }
    }
    header.storedBytes = static_cast<std::uint32_t>(stored.size());
    header.contentSum = crc(stored.data(), stored.size());
    header.headerSum = crc(&header, offsetof(ChunkHeader, headerSum));
    if (!write(&header, sizeof header) || !write(stored.data(), stored.size())) {
        if (::ftruncate(m_fd, static_cast<off_t>(m_size)) == 0) {
            ::lseek(m_fd, static_cast<off_t>(m_size), SEEK_SET);
        }
        return false;
    }
    m_size += sizeof header + stored.size();
    return true;
}

int RecordingWriter::append(const std::string& path, ChunkType type, std::int32_t rank, std::string_view bytes) {
    RecordingWriter writer;
    writer.m_fd = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
    const off_t size = writer.m_fd < 0 ? -1 : ::lseek(writer.m_fd, 0, SEEK_END);
    if (size < 0) {
        return errno;
    }
    writer.m_size = static_cast<std::uint64_t>(size);
    return writer.add(type, rank, bytes) ? 0 : writer.fault() != 0 ? writer.fault() : EFBIG;
}

std::optional<ImageSpace> RecordingWriter::addImageSpace(std::int32_t rank, std::uint64_t bytes, std::string_view mark) {
    const auto before = static_cast<off_t>(m_size);
    const ImageSpace space = ImageSpace::after(m_size + sizeof(ChunkHeader), mark.size(), bytes);
    if (mark.size() >= kWorthCompressing || !add(ChunkType::ImageSpace, rank, mark, bytes)) {
        return std::nullopt;
    }
    const bool grown = ::ftruncate(m_fd, static_cast<off_t>(space.end())) == 0;
    if (!grown) {
        m_fault = errno;
        std::ignore = ::ftruncate(m_fd, before);
    }
    m_size = grown ? space.end() : static_cast<std::uint64_t>(before);
    ::lseek(m_fd, static_cast<off_t>(m_size), SEEK_SET);
    ::sync_file_range(m_fd, before, static_cast<off_t>(space.offset) - before, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    return grown ? std::optional(space) : std::nullopt;
}

void RecordingWriter::freeImageSpace(const ImageSpace& space) const {
    ::fallocate(m_fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, static_cast<off_t>(space.offset),
                static_cast<off_t>(space.end() - space.offset));
}

bool RecordingWriter::addInPieces(ChunkType type, std::string_view bytes) {
    constexpr std::size_t kPiece = kMaxChunkBytes / 2;
    for (std::size_t at = 0; at < bytes.size(); at += kPiece) {
        if (!add(type, -1, bytes.substr(at, kPiece))) {
            return false;
        }
    }
    return true;
}

bool RecordingWriter::addPart(ChunkType type, std::int32_t rank, const std::vector<std::byte>& part,
                              std::size_t& from) {
    while (from < part.size()) {
        const std::size_t to = std::min<std::size_t>(part.size(), from + kMaxChunkBytes);
        if (!add(type, rank, view(part, from, to), from)) {
            return false;
        }
        from = to;
    }
    return true;
}

void RecordingWriter::addBookmark(std::int32_t rank, std::string state) {
    m_bookmarks[rank].push_back(std::move(state));
}

/// Blocks are recognised by their first event and not by where they stand: old ones may have been dropped in
/// front. At the end, what is no block is written as it is: whoever reads it says what is wrong.
bool RecordingWriter::addBlocks(std::int32_t rank, const trace::RankImage& image, Written& written, bool last) {
    const std::vector<std::byte>& blocks = image.blocks;
    const auto lengthAt = [&blocks](std::size_t at, trace::BlockHeader& header) -> std::size_t {
        if (at >= blocks.size() || blocks.size() - at < sizeof header) {
            return 0;
        }
        std::memcpy(&header, blocks.data() + at, sizeof header);
        const std::size_t length =
            sizeof header + ((std::size_t{header.compressedBytes} + 7) & ~std::size_t{7});
        return header.magic == trace::kBlockMagic && length <= blocks.size() - at ? length : 0;
    };
    trace::BlockHeader header{};
    const auto behindGap = [&blocks](std::size_t at) {
        const std::uint64_t gap = at < blocks.size() ? trace::gapAt(blocks.data() + at, blocks.size() - at) : 0;
        return at + static_cast<std::size_t>(gap);
    };
    const bool within = written.blocks >= image.blocksFrom && written.blocks - image.blocksFrom <= blocks.size();
    std::size_t at = behindGap(within ? static_cast<std::size_t>(written.blocks - image.blocksFrom) : 0);
    if (lengthAt(at, header) == 0 || header.firstEvent != written.nextEvent) {
        at = behindGap(0);
    }
    for (std::size_t length = 0; (length = lengthAt(at, header)) != 0; at = behindGap(at)) {
        if (header.firstEvent < written.nextEvent) {
            at += length;
            continue;
        }
        std::size_t to = at;
        std::uint64_t next = written.nextEvent;
        std::deque<std::string>& bookmarks = m_bookmarks[rank];
        while (!bookmarks.empty() && firstEventAfter(bookmarks.front()) <= header.firstEvent) {
            bookmarks.pop_front();
        }
        const std::uint64_t marked = bookmarks.empty() ? 0 : firstEventAfter(bookmarks.front());
        while (length != 0 && (to == at || (next != marked && to + length - at <= kBlockPiece))) {
            next = header.firstEvent + header.eventCount;
            to += length;
            length = lengthAt(to, header);
        }
        if (!add(ChunkType::Blocks, rank, view(blocks, at, to), written.blockBytes)) {
            return false;
        }
        written.blockBytes += to - at;
        written.nextEvent = next;
        written.blocks = image.blocksFrom + to;
        if (!bookmarks.empty() && next == marked) {
            add(ChunkType::Bookmark, rank, bookmarks.front(), written.blockBytes); // a missing one only costs time
            bookmarks.pop_front();
        }
        at = to;
    }
    for (std::size_t to = at; last && at < blocks.size(); at = to) {
        to = std::min<std::size_t>(blocks.size(), at + kMaxChunkBytes);
        if (!add(ChunkType::Blocks, rank, view(blocks, at, to), written.blockBytes)) {
            return false;
        }
        written.blockBytes += to - at;
    }
    return true;
}

/// The image begins behind what is written: the stream of blocks begins anew, unless nothing is missing between.
bool RecordingWriter::addStart(std::int32_t rank, const trace::RankImage& image, Written& written) {
    if (const std::uint64_t first = firstEventAfter(view(image.start, 0, image.start.size())); first > written.nextEvent) {
        if (!add(ChunkType::Start, rank, view(image.start, 0, image.start.size()))) {
            return false;
        }
        written.nextEvent = first;
        written.blockBytes = 0;
        written.blocks = image.blocksFrom;
    }
    return true;
}

std::uint64_t RecordingWriter::blocksWritten(std::int32_t rank) const {
    const auto written = m_written.find(rank);
    return written != m_written.end() ? written->second.blocks : 0;
}

bool RecordingWriter::addImage(std::int32_t rank, const trace::RankImage& image, bool last) {
    Written& written = m_written[rank];
    const Written before = written;
    // What blocks refer to first.
    bool all = addPart(ChunkType::Dictionary, rank, image.dictionary, written.dictionary) &&
               addPart(ChunkType::Comms, rank, image.comms, written.comms) &&
               addStart(rank, image, written) && addBlocks(rank, image, written, last);
    all = addPart(ChunkType::Stops, rank, image.stops, written.stops) && all;
    if ((last || !(written == before)) && image.header.size() >= sizeof(trace::MappingHeader)) {
        all = add(ChunkType::Header, rank, view(image.header, 0, image.header.size())) && all;
        // A header cancels the staging area before it, whose events may be in no block yet.
        const std::string staging = last || written.stagedFrom == written.nextEvent ? usedStaging(image) : std::string();
        if (!staging.empty()) {
            written.stagedFrom = written.nextEvent;
            all = add(ChunkType::Staging, rank, staging) && all;
        }
    }
    return all;
}

std::string RecordingWriter::finish() {
    if (m_fd < 0) {
        return "it is not open";
    }
    const int fd = m_fd;
    m_fd = -1;
    // The name must not be on the disk before what it stands for.
    const bool synced = ::fsync(fd) == 0 || errno == EINVAL || errno == EROFS;
    const int error = errno;
    ::close(fd);
    if (!synced) {
        return std::strerror(error);
    }
    if (std::rename(m_part.c_str(), m_target.c_str()) != 0) {
        return std::strerror(errno);
    }
    return {};
}

} // namespace stopline::replay
