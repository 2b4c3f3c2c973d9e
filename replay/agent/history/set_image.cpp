#include "replay/agent/history/set_image.h"

#include "gdbmi/base/process/traced_thread.h"
#include "gdbmi/base/processor/float_flags.h"
#include "replay/agent/history/piece_file.h"
#include "replay/agent/history/shared_pieces.h"
#include "replay/agent/images/checkpoint_description.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/positional.h"

#include <sys/wait.h>

namespace stopline::agent {

namespace {

/// Only lent memory with a source is stored once for the host. Each rank stores its smaller mappings itself.
std::uint64_t sharedBytesOf(const CheckpointImage& image, const LentMemory& lent) {
    std::uint64_t bytes = 0;
    for (const ImageRange& run : image.runs) {
        const LentMemory::Part* part = lent.partAt(run.begin);
        bytes += part != nullptr && !part->source.empty() ? run.bytes() : 0;
    }
    return bytes;
}

/// Of the sleeping copy whose memory is the image, so the rank itself is not touched. Nothing without ptrace.
std::optional<bool> floatFlagsOf(pid_t copy) {
    const process::TracedThread thread(copy);
    if (!thread.seize() || !thread.interrupt() || !thread.awaitStatus().isStop()) {
        return std::nullopt;
    }
    const bool hasRaised = processor::hasRaisedFloatException(copy);
    thread.detach();
    return hasRaised;
}

} // namespace

SetImage::SetImage(const Source& source, const history::Order& order)
    : m_order(order), m_process(source.header, source.checkpoint.info.position),
      m_progressTime(monotonicNs()) {
    if (m_shared.valid() && m_process.valid()) {
        m_process.replay().image.wanted = 1;
        if (m_process.start(source.checkpoint) && m_process.pid() > 0) {
            m_writer.emplace("stopline-image", m_shared->failure, [&] { write(source); });
            return;
        }
    }
    m_whyFailed = "it cannot be forked: the host is out of memory or processes";
}

void SetImage::write(const Source& source) {
    const history::RankSettings& settings = source.settings;
    CheckpointImage image = describeCheckpoint(m_process, source.checkpoint.info);
    describeRank(source.header, image);
    image.save = m_order.set;
    image.logEnd = image.checkpoint.position;
    image.lastEvent = image.checkpoint.event;
    const pid_t rank = source.header.pid.load();
    LentMemory lent(rank, source.pause);
    ImageWriter writer(std::move(image), settings.folder.imageKey(m_order.set, settings.rank),
                       {.process = m_process.pid(), .parent = rank, .lent = &lent}, source.libraries,
                       source.log);
    m_shared->imageBytes = writer.image().dataBytes();
    if (m_shared->imageBytes > m_order.mostImageBytes) {
        return;
    }
    const std::uint64_t sharedBytes = sharedBytesOf(writer.image(), lent);
    history::StoredSetImage stored{.pieces = writeData(settings, writer, sharedBytes)};
    stored.description = positional::encode(writer.image());
    const history::SetFile states{
        .set = m_order.set, .host = settings.host, .kind = history::FileKind::States};
    settings.folder.append(states, history::RecordKind::Image, settings.rank,
                           positional::encode(std::move(stored)), false);
    if (const std::optional<bool> hasRaised = floatFlagsOf(m_process.pid())) {
        settings.folder.append(states, history::RecordKind::FloatFlags, settings.rank,
                               positional::encode(*hasRaised), false);
    }
    // This comes last, because the rank compares the memory with its log right after it.
    const MemorySaver live({.process = rank});
    const auto readAgain = [&](std::uint64_t address, std::span<char> bytes) {
        ++m_shared->steps;
        return live.read(address, bytes);
    };
    lent.publishChanges(readAgain, source.pause);
}

std::vector<ImageRange> SetImage::writeData(const history::RankSettings& settings, ImageWriter& writer,
                                            std::uint64_t sharedBytes) {
    PieceFile file(settings, m_order.set,
                   {.privateBytes = writer.image().dataBytes() - sharedBytes, .sharedBytes = sharedBytes});
    const auto append = [&](std::string_view bytes) {
        m_shared->storedBytes += bytes.size();
        return writer.sourceOfPiece().empty() ? file.addPrivate(bytes) : file.addShared(bytes);
    };
    std::vector<ImageRange> pieces;
    std::optional<SharedPieces> shared;
    writer.writeTo([&](std::string_view bytes, std::uint64_t) {
        if (shared && shared->source() != writer.sourceOfPiece()) {
            shared->publish();
            shared.reset();
        }
        if (!shared && !writer.sourceOfPiece().empty()) {
            shared.emplace(settings, m_order.set, writer.sourceOfPiece(), [this] { ++m_shared->steps; });
        }
        pieces.push_back(shared ? shared->store(bytes, append) : append(bytes));
        ++m_shared->steps;
    });
    if (shared) {
        shared->publish();
    }
    file.finish();
    return pieces;
}

void SetImage::reaped(pid_t pid, int status) {
    if (m_process.valid()) {
        m_process.reaped(pid, status);
    }
    if (m_writer) {
        m_writer->reaped(pid, status);
    }
}

history::RankReport::Cut SetImage::state() {
    using Cut = history::RankReport::Cut;
    constexpr std::int64_t kStalledDiskNs = 30'000'000'000;
    if (!m_writer) {
        return Cut::Failed;
    }
    if (m_writer->isOver()) {
        m_whyFailed = m_writer->whyFailed();
        if (!m_whyFailed.empty()) {
            return Cut::Failed;
        }
        return bytes() > m_order.mostImageBytes ? Cut::TooLarge : Cut::Written;
    }
    if (const std::uint64_t steps = m_shared->steps; std::exchange(m_seenSteps, steps) != steps) {
        m_progressTime = monotonicNs();
    }
    if (monotonicNs() > m_progressTime + kStalledDiskNs) {
        m_whyFailed = "its disk has taken no data for 30 s";
        return Cut::Failed;
    }
    return Cut::Writing;
}

} // namespace stopline::agent
