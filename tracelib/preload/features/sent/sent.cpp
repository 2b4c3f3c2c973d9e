#include "tracelib/preload/features/sent/sent.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/features/faults/library_fault.h"
#include "tracelib/preload/logs/data/datatypes.h"
#include "tracelib/preload/rank/process/library_work.h"
#include "tracelib/preload/features/sent/heap.h"
#include "tracelib/preload/features/sent/sent_version1.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/mpi/wrapper_args.h"

#include <climits>

namespace stopline::preload {

using trace::FunctionId;

constinit Sent sent{};

void Sent::begin() {
    setOn(true);
    heap.start();
    m_samples.start();
    trace::ValueReader given = valueLog.following.fromStart;
    while (given.kind() != trace::ValueKind::None && given.kind() != trace::ValueKind::Sent &&
           given.kind() != trace::ValueKind::SentVersion) {
        given.next();
    }
    m_version1 = given.kind() == trace::ValueKind::Sent;
    if (valueLog.hashesSent && !m_version1) {
        noteValue(trace::ValueKind::SentVersion, trace::kSentVersion);
    }
}

void Sent::extend(const std::byte* bytes, std::size_t size) {
    m_hash = m_version1 ? version1SentHash(m_hash, bytes, size) : trace::chainHash(m_hash, bytes, size);
}

void Sent::publish() {
    // Whoever copies the words while they change can tell: the upper bits of one are the lower bits of the other.
    rank.header->sentHash.store(m_hash, std::memory_order_relaxed);
    rank.header->sentCount.store((m_count & trace::kSentCount) | m_hash << trace::kSentCountBits, std::memory_order_release);
}

void Sent::addMessage(const void* buffer, std::int64_t count, MPI_Datatype datatype, MPI_Comm comm) {
    heap.see(buffer);
    if (!valueLog.hashesSent) {
        if (m_samples.isDue()) {
            m_samples.take(buffer, count, datatype);
        }
        return;
    }
    compareSent(m_hash, false);
    const Asking asking;
    int size = 0;
    MPI_Aint low = 0;
    MPI_Aint extent = 0;
    MPI_Aint trueLow = 0;
    MPI_Aint trueExtent = 0;
    // Arguments may be wrong: MPI itself is to say so, about the user's call.
    const bool some = count > 0 && buffer != MPI_IN_PLACE && keyOf(datatype) != 0 && datatype != mpi.predefined.datatypeNull &&
                      mpi.real.Type_size(datatype, &size) == MPI_SUCCESS && size > 0 &&
                      mpi.real.Type_get_extent(datatype, &low, &extent) == MPI_SUCCESS &&
                      mpi.real.Type_get_true_extent(datatype, &trueLow, &trueExtent) == MPI_SUCCESS;
    const bool onePiece = extent == size && trueExtent == size; // whatever the order of its parts
    const Word first = toWord(buffer) + trueLow;
    const std::size_t bytes = static_cast<std::size_t>(count) * static_cast<std::size_t>(size);
    std::optional<Word> unreadable;
    if (some && !rank.readable.has(first, onePiece ? bytes : static_cast<std::size_t>(trueExtent))) {
        unreadable = first;
    } else if (const TypeLayout* layout = some && !onePiece ? dataLog.layouts.of(datatype) : nullptr) {
        unreadable = rank.readable.unreadableBlock(toWord(buffer), layout->runs, bytes);
    }
    if (unreadable && !rank.gpu.examineBuffer(*unreadable)) {
        m_skipped = true;
    }
    if (!some || unreadable) {
        extend(nullptr, 0);
    } else if (onePiece) {
        const LibraryWork work(trace::LibraryPart::SentHashes, LibraryWork::Reads::Buffer);
        extend(fromWord<const std::byte*>(first), bytes);
    } else {
        hashPacked(buffer, count, datatype, comm);
    }
    ++m_count;
    publish();
    compareSent(m_hash, true);
    if (m_count % kEvery == 0) {
        mark();
    }
}

/// In pieces: what a packed message takes is bounded by memory of ours, not by the message.
void Sent::hashPacked(const void* buffer, std::int64_t count, MPI_Datatype datatype, MPI_Comm comm) {
    constexpr std::int64_t kPiece = 64 << 10; // bytes, or one element
    MPI_Aint low = 0;
    MPI_Aint extent = 0;
    int size = 0;
    mpi.real.Type_get_extent(datatype, &low, &extent);
    mpi.real.Type_size(datatype, &size);
    const std::int64_t atOnce = size < kPiece ? kPiece / size : 1;
    for (std::int64_t done = 0; done < count; done += atOnce) {
        const int now = static_cast<int>(count - done < atOnce ? count - done : atOnce);
        int room = 0;
        int used = 0;
        if (mpi.real.Pack_size(now, datatype, comm, &room) != MPI_SUCCESS || room < 0 || !m_packed.reserve(static_cast<std::size_t>(room)) ||
            mpi.real.Pack(reinterpret_cast<const void*>(reinterpret_cast<std::intptr_t>(buffer) + done * extent), now, datatype, m_packed.data(),
                      room, &used, comm) != MPI_SUCCESS) {
            extend(nullptr, 0);
            return;
        }
        extend(m_packed.data(), static_cast<std::size_t>(used));
    }
}

void Sent::addContribution(FunctionId named, const Args& a) {
    const CommEntry* entry = mpi.comms.find(rank.recorder, a.comm);
    if (entry == nullptr) {
        return;
    }
    const bool between = entry->remoteSize != 0;
    const bool isRoot = between ? a.root == MPI_ROOT : a.root == entry->rank;
    const std::int64_t peers = between ? entry->remoteSize : entry->size;
    switch (trace::plainFunction(named)) {
    case FunctionId::Bcast:
    case FunctionId::Ibcast:
        if (isRoot) {
            addMessage(a.buf, a.count, a.datatype, a.comm);
        } else {
            heap.see(a.buf);
        }
        break;
    case FunctionId::Scatter:
    case FunctionId::Iscatter:
        if (isRoot) {
            addMessage(a.sendbuf, a.sendcount * peers, a.sendtype, a.comm);
        }
        break;
    case FunctionId::Gather:
    case FunctionId::Igather:
    case FunctionId::Gatherv:
    case FunctionId::Igatherv:
        if (between && isRoot) {
            break;
        }
        [[fallthrough]];
    case FunctionId::Allgather:
    case FunctionId::Iallgather:
    case FunctionId::Allgatherv:
    case FunctionId::Iallgatherv:
        if (!isInPlace(a.sendbuf)) {
            addMessage(a.sendbuf, a.sendcount, a.sendtype, a.comm);
        }
        break;
    case FunctionId::Alltoall:
    case FunctionId::Ialltoall:
        if (isInPlace(a.sendbuf)) {
            addMessage(a.recvbuf, a.recvcount * peers, a.recvtype, a.comm);
        } else {
            addMessage(a.sendbuf, a.sendcount * peers, a.sendtype, a.comm);
        }
        break;
    case FunctionId::Reduce:
    case FunctionId::Ireduce:
        if (between && isRoot) {
            break;
        }
        [[fallthrough]];
    case FunctionId::Allreduce:
    case FunctionId::Iallreduce:
    case FunctionId::Scan:
    case FunctionId::Iscan:
    case FunctionId::Exscan:
    case FunctionId::Iexscan:
        addMessage(isInPlace(a.sendbuf) ? a.recvbuf : a.sendbuf, a.count, a.datatype, a.comm);
        break;
    default: // in pieces, or nothing
        break;
    }
}

Sent::Persistent* Sent::find(std::uint32_t serial) {
    for (std::size_t i = 0; i < m_persistents; ++i) {
        if (m_persistent[i].serial == serial) {
            return &m_persistent[i];
        }
    }
    return nullptr;
}

void Sent::remember(std::uint32_t serial, const Args& a) {
    if (!valueLog.hashesSent) {
        return;
    }
    const Asking asking;
    MPI_Datatype copy = mpi.predefined.datatypeNull;
    if (m_persistent.reserve(m_persistents + 1) && mpi.real.Type_dup(a.datatype, &copy) == MPI_SUCCESS) {
        m_persistent[m_persistents++] = {serial, a.buf, a.count, copy, a.comm};
    }
}

void Sent::start(std::uint32_t serial) {
    if (const Persistent* one = find(serial)) {
        add(one->buffer, one->count, one->datatype, one->comm);
    }
}

void Sent::forget(std::uint32_t serial) {
    if (Persistent* one = find(serial)) {
        const Asking asking;
        mpi.real.Type_free(&one->datatype);
        *one = m_persistent[--m_persistents];
    }
}

void Sent::compare() const {
    if (m_skipped) {
        rank.gpu.noteDeviceMemory(); // MPI has survived the buffer
    }
    if (thread.ordinal == 0) {
        compareSent(m_hash, true);
    }
}

void Sent::mark() {
    if (thread.ordinal == 0 && valueLog.hashesSent) {
        noteSent(m_hash);
    }
}

} // namespace stopline::preload
