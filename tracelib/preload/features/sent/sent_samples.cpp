#include "tracelib/preload/features/sent/sent_samples.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/format/logs/tagged_values.h"
#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/wrapper_args.h"

#include <algorithm>
#include <optional>

namespace stopline::preload {

namespace {

/// The first 64 messages are all taken. Then the distance grows quickly to about 1,000, and slowly after
/// that.
std::uint64_t distanceToNextSample(std::uint64_t messages) {
    constexpr std::uint64_t kEarlyShare = 64;
    constexpr std::uint64_t kUsualDistance = 1020;
    constexpr std::uint64_t kLateShare = 16384;
    return 1 + std::min(messages / kEarlyShare, kUsualDistance + messages / kLateShare);
}

/// Hashes the start, the middle and the end of a message. There is no result unless it is one readable piece
/// of memory. The kernel does the reading, so an invalid buffer still fails in MPI.
std::optional<std::uint64_t> hashOfSample(const void* buffer, std::int64_t count, MPI_Datatype datatype) {
    constexpr std::size_t kPieceBytes = 2048;
    static std::byte piece[kPieceBytes];
    if (count <= 0 || buffer == MPI_IN_PLACE || keyOf(datatype) == 0 ||
        datatype == mpi.predefined.datatypeNull) {
        return std::nullopt;
    }
    const Asking asking;
    int size = 0;
    MPI_Aint low = 0;
    MPI_Aint extent = 0;
    MPI_Aint trueLow = 0;
    MPI_Aint trueExtent = 0;
    if (mpi.real.Type_size(datatype, &size) != MPI_SUCCESS || size <= 0 ||
        mpi.real.Type_get_extent(datatype, &low, &extent) != MPI_SUCCESS ||
        mpi.real.Type_get_true_extent(datatype, &trueLow, &trueExtent) != MPI_SUCCESS || extent != size ||
        trueExtent != size) {
        return std::nullopt;
    }
    const std::size_t bytes = static_cast<std::size_t>(count) * static_cast<std::size_t>(size);
    const std::size_t length = std::min(bytes, kPieceBytes);
    const std::size_t offsets[] = {0, (bytes - length) / 2, bytes - length};
    std::uint64_t hash = 0;
    for (const std::size_t offset : std::span(offsets).first(bytes > length ? std::size(offsets) : 1)) {
        if (!peekMemory(rank.pid, toWord(buffer) + trueLow + toWord(offset), piece, length)) {
            return std::nullopt;
        }
        hash = trace::chainHash(hash, piece, length);
    }
    return hash;
}

} // namespace

void SentSamples::start() {
    m_given = valueLog.following.fromStart;
}

void SentSamples::take(const void* buffer, std::int64_t count, MPI_Datatype datatype) {
    constexpr std::uint64_t kBytesOfSample = 7;
    m_isDue = false;
    m_nextSample = m_calls + distanceToNextSample(m_calls);
    if (rank.replays() || m_noted * kBytesOfSample >= mostSampleBytes()) {
        return;
    }
    if (const std::optional<std::uint64_t> hash = hashOfSample(buffer, count, datatype)) {
        const auto kept = static_cast<std::int64_t>(*hash >> (64 - trace::kSampleBits));
        noteAndCompare(trace::taggedValue(trace::ValueTag::SentSample, kept));
    }
}

void SentSamples::noteAndCompare(std::int64_t item) {
    const std::uint64_t event = rank.recorder.lastEvent();
    while (m_given.kind() != trace::ValueKind::None &&
           (m_given.event() < event || !trace::hasTag(m_given, trace::ValueTag::SentSample))) {
        m_given.next();
    }
    const bool isRecorded = m_given.kind() != trace::ValueKind::None && m_given.event() == event;
    if (isRecorded && m_given.value() != item &&
        rank.header->orderLeft.load(std::memory_order_relaxed) == 0) {
        std::uint64_t none = 0;
        rank.header->sentDiffers.compare_exchange_strong(none, event, std::memory_order_relaxed);
    }
    // The debugger keeps the longer of two logs, so this one gets no item that the recorded one lacks.
    if (isRecorded || event > m_given.event()) {
        noteFinding(trace::kTaggedValue, item);
        ++m_noted;
    }
    if (isRecorded) {
        m_given.next();
    }
}

} // namespace stopline::preload
