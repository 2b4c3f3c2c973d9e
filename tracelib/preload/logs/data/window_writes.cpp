#include "tracelib/preload/logs/data/window_writes.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

#include <utility>

namespace stopline::preload {

using trace::Run;
using trace::WindowRegion;

namespace {

void announceLayout(WriteBoard& board, int target, std::int64_t start, std::int64_t count,
                    const TypeLayout& layout) {
    WriteNotice notice{{}, rank.recorder.lastEvent() - 1};
    const auto announce = [&](const Run& range) {
        notice.range = range;
        board.announce(target, notice);
        notice.packed += static_cast<std::uint64_t>(range.bytes * range.count);
    };
    if (layout.runs.empty()) {
        announce({start + layout.start, count * layout.size, 1, 0});
    } else if (layout.runs.size() == 1 && layout.runs[0].count == 1) {
        announce({start + layout.runs[0].offset, layout.size, count, layout.extent});
    } else {
        for (std::int64_t i = 0; i < count; ++i) {
            for (const Run& run : layout.runs) {
                announce({start + i * layout.extent + run.offset, run.bytes, run.count, run.stride});
            }
        }
    }
}

/// Splits a range, whose offset counts from the region's start, into parts that lie in the region and that
/// WindowOutput can copy. Calls `visit(part, its offset in the range's packed data)`.
template <typename Visit>
void forEachPart(const Run& range, std::int64_t regionBytes, Visit visit) {
    constexpr std::int64_t kMost = WindowOutput::kMostBytes;
    const auto inside = [&](std::int64_t offset) {
        return offset >= 0 && offset + range.bytes <= regionBytes;
    };
    for (std::int64_t i = 0; i < range.count;) {
        const std::int64_t offset = range.offset + i * range.stride;
        if (const std::int64_t blocks = std::min(range.count - i, kMost / range.bytes);
            blocks > 1 && inside(offset) && inside(offset + (blocks - 1) * range.stride)) {
            visit(Run{offset, range.bytes, blocks, range.stride}, i * range.bytes);
            i += blocks;
            continue;
        }
        const std::int64_t end = std::min(offset + range.bytes, regionBytes);
        for (std::int64_t at = std::max<std::int64_t>(offset, 0); at < end; at += kMost) {
            visit(Run{at, std::min(end - at, kMost), 1, 0}, i * range.bytes + at - offset);
        }
        ++i;
    }
}

} // namespace

bool describeAccess(const LoggedCall& call, std::uint64_t window, WriteBoard& board, EffectList& record) {
    const int target = call.get<int>(Role::Target);
    const Word count = call.has(Role::TargetCount) ? call.get(Role::TargetCount) : 1;
    if (target < 0 || count <= 0) {
        return true;
    }
    const TypeLayout* layout = dataLog.layouts.of(
        call.get<MPI_Datatype>(call.has(Role::TargetType) ? Role::TargetType : Role::SendType));
    if (layout == nullptr || layout->size == 0) {
        return layout != nullptr;
    }
    const trace::Payload payload{window, call.get<std::uint64_t>(Role::TargetOffset), layout->extent};
    record.add(EffectKind::WindowTarget, trace::kRegionBases + static_cast<std::uint32_t>(target),
               layout->start, static_cast<std::uint64_t>(count * layout->size),
               static_cast<std::uint32_t>(layout->runs.size()));
    record.append(&payload, sizeof payload);
    record.append(layout->runs.data(), layout->runs.size_bytes());
    if (board.complete() && writesTarget(call)) {
        announceLayout(board, target, call.get(Role::TargetOffset) * board.unitOf(target), count, *layout);
    }
    return true;
}

void markEarlyWrites(std::uint64_t window, const WriteBoard& board, EffectList& record) {
    constexpr int kMostMarks = 16;
    int left = kMostMarks;
    board.forEachUnseen([&](const WriteNotice& notice) {
        for (const WindowRegion& region : dataLog.windows.slots()) {
            if (region.window != window) {
                continue;
            }
            Run range = notice.range;
            range.offset -= toWord(region.firstOffset());
            forEachPart(range, toWord(region.bytes), [&](const Run& part, std::int64_t) {
                if (left-- > 0) {
                    record.add(EffectKind::Unwatched, trace::kRegionBases + dataLog.windows.slotOf(region),
                               part.offset, dataLog.state.event);
                }
            });
        }
        return left > 0;
    });
}

void logAnnouncedWrites(std::uint64_t window, WriteBoard& board, WriteBoard::Occasion occasion,
                        WindowOutput& output) {
    const WindowRegion* mapped = nullptr;
    board.collect(occasion, [&](int origin, WriteNotice& notice, WriteBoard::Sighting sighting) {
        const bool isNew = sighting == WriteBoard::Sighting::First;
        for (const WindowRegion& region : dataLog.windows.slots()) {
            if (region.window != window) {
                continue;
            }
            Run range = notice.range;
            range.offset -= toWord(region.firstOffset());
            forEachPart(range, toWord(region.bytes), [&](const Run& part, std::int64_t packed) {
                if (&region != mapped && !canRead(region)) {
                    return;
                }
                mapped = &region;
                const auto copy = output.copy(region, part);
                const bool polled =
                    occasion == WriteBoard::Occasion::Poll && std::ssize(copy) == range.bytes * range.count;
                const std::uint64_t hash =
                    polled ? trace::contentHash(copy.data(), copy.size()) + std::uint64_t(part.offset) : 0;
                if (std::exchange(notice.hash, hash) == hash && sighting == WriteBoard::Sighting::Polled &&
                    polled) {
                    return;
                }
                if (notice.event != 0) {
                    output.record().add(EffectKind::WindowWriter, static_cast<std::uint32_t>(origin),
                                        toWord(notice.packed) + packed, notice.event);
                }
                output.log(isNew ? EffectKind::WindowWritten : EffectKind::WindowChanged);
            });
        }
    });
}

} // namespace stopline::preload
