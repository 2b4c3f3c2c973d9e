#include "replay/agent/images/image_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/agent/images/image_error.h"
#include "replay/protocol/image_sum.h"
#include "replay/protocol/positional.h"

#include <csignal>
#include <fcntl.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

/// A piece is read, summed twice and written. A larger one would leave the processor's cache meanwhile.
constexpr std::size_t kImagePieceBytes = std::size_t{512} << 10;

/// Invalid unless the path leads to the recording on this host too.
FileDescriptor openRecording(const flight::WriteRequest& request) {
    FileDescriptor file(::open(request.path.c_str(), O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
    std::string found(request.mark.size(), '\0');
    const bool isSame =
        !found.empty() &&
        ::pread(file.get(), found.data(), found.size(), off_t(request.markOffset)) == std::ssize(found) &&
        found == request.mark;
    return isSame ? std::move(file) : FileDescriptor();
}

void sendImagePiece(Connection& recorder, std::string_view bytes, std::uint64_t position) {
    constexpr int kPatienceMs = 60'000;
    recorder.flushFor(kPatienceMs);
    if (!recorder.open() || recorder.queued() > 0) {
        throw ImageError("the recorder has stopped reading");
    }
    recorder.send(Channel::Data, encodeData({DataHeader::Kind::ImageData, position}, bytes));
}

} // namespace

ImageWriter::ImageWriter(CheckpointImage image, std::string key, const MemorySaver::Source& source,
                         const OwnLibraries& libraries, const DataLogFiles& log)
    : m_image(std::move(image)), m_key(std::move(key)), m_memory(source), m_libraries(libraries), m_log(log) {
    if (m_image.age == 0) {
        m_image.carried = m_libraries.save(source.process, [](std::string_view) {});
    }
    m_memory.describe(m_libraries, m_image);
}

ImageWriter::~ImageWriter() {
    m_isCancelled = true;
    if (m_thread.joinable()) {
        m_thread.join();
    }
}

void ImageWriter::start(const flight::WriteRequest& request, Connection& recorder) {
    STOPLINE_ASSERT(!m_isOver && !m_thread.joinable(), "an image is written once");
    if (FileDescriptor file = openRecording(request); file.valid()) {
        try {
            m_thread = std::thread(&ImageWriter::writeFile, this, std::move(file), request.offset);
            return;
        } catch (const std::system_error&) { // the limit of processes
            writeFile(openRecording(request), request.offset);
            return;
        }
    }
    produce([&](std::string_view bytes, std::uint64_t position) {
        m_memory.checkTime();
        sendImagePiece(recorder, bytes, position);
    });
    m_isOver = true;
}

void ImageWriter::cancel(const std::string& why) {
    if (!m_isOver && !m_isCancelled.exchange(true)) {
        m_cancelReason = why;
    }
}

void ImageWriter::writeFile(FileDescriptor file, std::uint64_t offset) {
    produce([&](std::string_view bytes, std::uint64_t position) {
        while (!bytes.empty()) {
            const ssize_t done = ::pwrite(file.get(), bytes.data(), bytes.size(), off_t(offset + position));
            if (done <= 0) {
                m_writeError = done < 0 ? errno : ENOSPC;
                throw ImageError("the recording cannot be written");
            }
            bytes.remove_prefix(std::size_t(done));
            position += std::uint64_t(done);
        }
    });
    // NFS writes its cache at any close, and reports a full disk only then.
    if (const int copy = ::dup(file.get()); copy >= 0 && ::close(copy) != 0 && m_writeError == 0) {
        m_writeError = errno;
    }
    m_isOver = true;
    ::kill(::getpid(), SIGCHLD);
}

void ImageWriter::produce(const Sink& sink) {
    try {
        writeTo(sink);
    } catch (const ImageError& error) {
        m_failure = error.what();
    }
}

void ImageWriter::writeTo(const Sink& sink) {
    const std::uint64_t expected = m_image.dataBytes();
    ImageSum digest;
    ImageSum signature(m_key);
    std::string piece(kImagePieceBytes, '\0');
    std::size_t used = 0;
    const auto flush = [&] {
        // The space in the recording ends there.
        if (m_isCancelled || m_written + used > expected) {
            throw ImageError("its data has changed while it was read");
        }
        const std::string_view bytes(piece.data(), std::exchange(used, 0));
        digest.add(bytes);
        signature.add(bytes);
        sink(bytes, m_written);
        m_written += bytes.size();
    };
    const auto add = [&](ImageRange range, const auto& fill) {
        while (range.begin < range.end) {
            const std::size_t part = std::min<std::uint64_t>(range.bytes(), piece.size() - used);
            fill(range.begin, std::span(piece).subspan(used, part));
            range.begin += part;
            used += part;
            if (used == piece.size()) {
                flush();
            }
        }
    };
    if (!m_image.carried.empty()) {
        std::ignore = m_libraries.save(m_memory.pid(), [&](std::string_view bytes) {
            add({0, bytes.size()},
                [bytes](std::uint64_t at, std::span<char> to) { bytes.copy(to.data(), to.size(), at); });
        });
    }
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        add({m_image.checkpoint.position.bytes[stream], m_image.logEnd.bytes[stream]},
            [&](std::uint64_t at, std::span<char> to) {
                if (m_log.read(stream, {at, to.size()}).copy(to.data(), to.size()) != to.size()) {
                    throw ImageError("its data log cannot be read");
                }
            });
    }
    std::uint64_t blockOfPiece = 0; // the address of its block of lent memory; 0 for other data
    for (ImageRange run : m_image.runs) {
        const LentMemory::Part* lent = m_memory.lentPartAt(run.begin);
        while (run.begin < run.end) {
            const std::uint64_t block =
                lent != nullptr ? run.begin - (run.begin - lent->mapping) % LentMemory::kBlockBytes : 0;
            if (std::exchange(blockOfPiece, block) != block && used != 0) {
                flush();
            }
            m_sourceOfPiece = lent != nullptr ? lent->source : std::string();
            const std::uint64_t end =
                lent != nullptr ? std::min(run.end, block + LentMemory::kBlockBytes) : run.end;
            add({std::exchange(run.begin, end), end},
                [this](std::uint64_t address, std::span<char> to) { m_memory.copy(address, to); });
        }
    }
    if (used != 0) {
        flush();
    }
    if (m_written != expected) {
        throw ImageError("its process has ended while it was read");
    }
    m_image.digest = digest.finish();
    m_image.signature = signature.finish();
}

std::string ImageWriter::result() {
    STOPLINE_ASSERT(m_isOver, "the thread has left the description alone");
    const auto failed = [](const std::string& why) {
        return encodeData({DataHeader::Kind::NoImage, 0}, why);
    };
    if (m_writeError != 0) {
        return encodeData({DataHeader::Kind::ImageUnwritten, std::uint64_t(m_writeError)}, {});
    }
    if (m_isCancelled || !m_failure.empty()) {
        return failed(m_isCancelled ? m_cancelReason : m_failure);
    }
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        const std::uint64_t first = m_image.checkpoint.position.bytes[stream];
        if (first < m_image.logEnd.bytes[stream] && !m_log.stillHas(stream, first)) {
            return failed("its data log has been discarded (raise --log-size)");
        }
    }
    const std::string description =
        encodeData({DataHeader::Kind::ImageEnd, m_image.checkpoint.event}, positional::encode(m_image));
    return description.size() <= kMaxFrameBytes ? description : failed("its memory is too fragmented");
}

} // namespace stopline::agent
