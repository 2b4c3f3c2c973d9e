#include "tracelib/preload/logs/data/arrival_watch.h"

#include "tracelib/preload/base/guarded_access.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <bit>

namespace stopline::preload {
namespace {

// The costs are estimates, because measured ones would depend on the host's load.
constexpr std::int64_t kMostCreditNs = 20'000'000;
constexpr std::int64_t kLeastCreditNs = 100'000;
constexpr std::int64_t kRunPerCredit = 128;
constexpr std::int64_t kNsPerLook = 1000;
constexpr std::int64_t kNsPerBlock = 10;
constexpr std::int64_t kNsPerPage = 30;
constexpr std::int64_t kBytesPerNs = 8;
constexpr std::int64_t kLooksPerBuffer = 16;
constexpr std::uint64_t kMostCopyBytes = 8 << 20;

std::int64_t lookNsOf(const Effect& effect) {
    std::int64_t blocks = 0;
    std::int64_t elementBytes = 0;
    for (const trace::Run& run : trace::runsOf(effect)) {
        blocks += run.count;
        elementBytes += run.count * run.bytes;
    }
    const std::int64_t elements = elementBytes != 0 ? toWord(effect.value) / elementBytes : 0;
    return kNsPerLook + toWord(effect.value) / kBytesPerNs + elements * blocks * kNsPerBlock;
}

/// Programs free the buffers of requests that they never complete, and pass counts beyond a buffer's end. So
/// each page counts, and no answer may be cached.
bool hasEveryPage(AddressRange pages) {
    constexpr int kPopulateRead = 22; // MADV_POPULATE_READ of Linux 5.14
    if (const long result = kernel(SYS_madvise, pages.begin, pages.bytes, kPopulateRead); result != -EINVAL) {
        return result == 0;
    }
    char byte = 0;
    std::uint64_t page = pages.begin;
    while (page < pages.end() && peekMemory(rank.pid, toWord(page), &byte, 1)) {
        page += machine::pageBytes();
    }
    return page >= pages.end();
}

/// From the lowest block to the highest.
AddressRange extentOf(const Effect& effect, Word start) {
    std::int64_t lowest = INT64_MAX;
    std::int64_t highest = INT64_MIN;
    trace::forEachBlock(effect, [&](std::int64_t offset, std::uint64_t bytes) {
        lowest = std::min(lowest, offset);
        highest = std::max(highest, offset + toWord(bytes));
    });
    return {std::uint64_t(start + lowest), std::uint64_t(highest - lowest)};
}

/// Null unless the request fills memory.
const Effect* filledBy(PendingTransfers::Entry& entry) {
    const Effect* filled = nullptr;
    trace::forEachEffect(entry.effects.bytes(), [&filled](const Effect& effect) {
        if (effect.kind != EffectKind::Sent && effect.value != 0) {
            filled = &effect;
        }
    });
    return filled;
}

bool haveSameLayout(const Effect& one, const Effect& other) {
    return one.offset == other.offset && one.value == other.value &&
           std::ranges::equal(std::as_bytes(trace::runsOf(one)), std::as_bytes(trace::runsOf(other)));
}

} // namespace

template <typename Keeps>
void ArrivalWatch::filter(Keeps keeps) {
    for (std::uint64_t rest = m_used; rest != 0; rest &= rest - 1) {
        if (const int slot = std::countr_zero(rest); !keeps(m_buffers[slot])) {
            m_used &= ~(std::uint64_t{1} << slot);
        }
    }
}

bool ArrivalWatch::hasTime() {
    constexpr std::uint32_t kRefusalsPerReading = 16;
    if (m_creditNs >= kLeastCreditNs || m_refusals++ % kRefusalsPerReading == 0) {
        const TimeNs now = clockNow();
        const TimeNs before = std::exchange(m_creditedAt, now);
        m_creditNs = before == 0 ? kMostCreditNs
                                 : std::min(kMostCreditNs, m_creditNs + (now - before) / kRunPerCredit);
    }
    return m_creditNs >= kLeastCreditNs;
}

const std::byte* ArrivalWatch::look(Buffer& buffer) {
    constexpr std::uint64_t kDeadStackBytes = 512 << 10;
    if (m_creditNs < buffer.lookNs || m_state->isShared() || rank.gpu.isKnown()) {
        return nullptr;
    }
    m_creditNs -= buffer.lookNs;
    const AddressRange extent = extentOf(buffer.effect(), buffer.start);
    const std::int64_t pagesNs = toWord(extent.bytes / machine::pageBytes()) * kNsPerPage;
    const bool isDeadStack =
        std::uint64_t(toWord(__builtin_frame_address(0))) - extent.begin < kDeadStackBytes;
    if (isDeadStack || m_creditNs < pagesNs) {
        return nullptr;
    }
    m_creditNs -= pagesNs;
    return hasEveryPage(extent.wholePages()) ? m_state->packed(buffer.effect(), buffer.start) : nullptr;
}

bool ArrivalWatch::giveUp(const Buffer& buffer) {
    PendingTransfers::Entry& entry = (*m_pending)[buffer.number];
    entry.unwatchedSince = std::max(m_state->event, entry.startEvent);
    return false;
}

void ArrivalWatch::beforeCall() {
    filter([this](Buffer& buffer) {
        if (buffer.isFull) {
            return true;
        }
        const std::byte* now = look(buffer);
        return (now != nullptr && std::memcmp(now, buffer.copy.data(), buffer.effect().value) == 0) ||
               giveUp(buffer);
    });
}

void ArrivalWatch::expect(const LoggedCall& call, std::span<const std::byte> transfers,
                          std::uint32_t number) {
    const Effect* filled = nullptr;
    int count = 0;
    trace::forEachEffect(transfers, [&](const Effect& effect) {
        if (effect.kind != EffectKind::Sent) {
            filled = &effect;
            ++count;
        }
    });
    if (m_used == UINT64_MAX) { // a program that forgets its waits would fill the table
        filter([](const Buffer& buffer) { return !buffer.isFull; });
    }
    if (count != 1 || m_used == UINT64_MAX || filled->value > kMostCopyBytes) {
        return;
    }
    const int slot = std::countr_one(m_used);
    Buffer& buffer = m_buffers[slot];
    buffer.lookNs = lookNsOf(*filled);
    const std::size_t capacity = buffer.copy.capacity();
    if (m_creditNs < kLooksPerBuffer * buffer.lookNs ||
        (filled->value > capacity && m_copyBytes + filled->value > kMostCopyBytes) ||
        !buffer.copy.reserve(filled->value)) {
        return;
    }
    m_copyBytes += buffer.copy.capacity() - capacity;
    buffer.number = number;
    buffer.start = m_state->base(call, filled->base);
    buffer.isFull = false;
    buffer.loggedBytes = 0;
    buffer.description.clear();
    buffer.description.append(filled, trace::effectBytes(*filled));
    if (const std::byte* now = buffer.description.failed() ? nullptr : look(buffer)) {
        std::memcpy(buffer.copy.data(), now, filled->value);
        m_used |= std::uint64_t{1} << slot;
    }
}

void ArrivalWatch::activate(std::uint32_t number, std::uint32_t base) {
    PendingTransfers::Entry& entry = (*m_pending)[number];
    entry.unwatchedSince = entry.startEvent = rank.recorder.lastEvent();
    filter([&](Buffer& buffer) {
        if (buffer.number == 0 || buffer.number == number) {
            buffer.number = number;
            buffer.effect().base = base & 0xffffffU;
            entry.unwatchedSince = 0;
        }
        return true;
    });
}

/// Entries that are never completed are never reused, so the one of the last time step is near.
void ArrivalWatch::markAbandoned(const LoggedCall& call, std::uint32_t number, EffectList& record) const {
    constexpr std::uint32_t kMostLooks = 32;
    constexpr std::uint64_t kEventsPerCall = 2;
    PendingTransfers::Entry& entry = (*m_pending)[number];
    for (std::uint32_t age = 1; age < std::min(number, kMostLooks) && entry.variable != 0; ++age) {
        PendingTransfers::Entry& older = (*m_pending)[number - age];
        // A series of receives into one scratch buffer has no other calls between them.
        if (older.variable != entry.variable || !older.active || older.unwatchedSince == 0 ||
            older.startEvent + kEventsPerCall * age >= entry.startEvent) {
            continue;
        }
        const Effect* const own = filledBy(entry);
        const Effect* const theirs = filledBy(older);
        if (own != nullptr && theirs != nullptr && haveSameLayout(*own, *theirs) &&
            m_state->base(call, own->base) == m_state->base(call, theirs->base)) {
            record.add(EffectKind::Unwatched, trace::kAbandonedBuffer, 0, older.unwatchedSince);
            return;
        }
    }
}

int ArrivalWatch::afterCall(EffectList& record, StreamWriter& contents) {
    int error = 0;
    filter([&](Buffer& buffer) {
        if (buffer.number == 0 || !(*m_pending)[buffer.number].active) {
            return false;
        }
        if (buffer.isFull) {
            return true;
        }
        const std::byte* now = look(buffer);
        if (now != nullptr && error == 0 &&
            std::memcmp(now, buffer.copy.data(), buffer.effect().value) != 0) {
            error = logChange(buffer, now, record, contents);
        }
        return now != nullptr || giveUp(buffer);
    });
    return error;
}

/// The length of the message is not known yet, so the effect ends with the last word that has changed.
int ArrivalWatch::logChange(Buffer& buffer, const std::byte* now, EffectList& record,
                            StreamWriter& contents) {
    const Effect& whole = buffer.effect();
    std::byte* const copy = buffer.copy.data();
    std::uint64_t end = whole.value;
    for (const std::uint64_t step : {256U, 1U}) {
        while (end > step && std::memcmp(now + end - step, copy + end - step, step) == 0) {
            end -= step;
        }
    }
    end = std::min(whole.value, (end + 3) / 4 * 4);
    std::memcpy(copy, now, end);
    buffer.isFull = end == whole.value && whole.kind == EffectKind::Received;
    buffer.position = contents.length();
    buffer.loggedBytes = 2 * end >= whole.value ? whole.value : end;
    m_creditNs -= buffer.isFull ? 2 * buffer.lookNs : toWord(buffer.loggedBytes);

    const trace::Payload payload{trace::contentHash(copy, end), buffer.position,
                                 trace::payloadOf(whole).extent};
    record.add(EffectKind::Arrived, whole.base, whole.offset, end, whole.runs);
    record.append(&payload, sizeof payload);
    record.append(trace::runsOf(whole).data(), trace::runsOf(whole).size_bytes());
    return contents.append(copy, buffer.loggedBytes);
}

/// An early read recurs in each time step, so a sample of the requests shows it.
void ArrivalWatch::complete(PendingTransfers::Entry& entry, std::uint32_t base, EffectList& record) {
    const std::uint64_t since = std::exchange(entry.unwatchedSince, 0);
    if (since != 0 && !m_state->isShared() && m_unwatched++ < trace::kMostUnwatched) {
        record.add(EffectKind::Unwatched, base, 0, since);
    }
}

std::optional<std::uint64_t> ArrivalWatch::positionOf(std::uint32_t base, std::span<const std::byte> bytes) {
    std::optional<std::uint64_t> position;
    filter([&](Buffer& buffer) {
        if (buffer.number != 0 && buffer.effect().base == base && bytes.size() <= buffer.loggedBytes &&
            std::memcmp(bytes.data(), buffer.copy.data(), bytes.size()) == 0) {
            position = buffer.position;
        }
        return true;
    });
    return position;
}

void ArrivalWatch::noteCheckpoint() {
    m_unwatched = 0;
    filter([](Buffer& buffer) {
        buffer.loggedBytes = 0;
        return true;
    });
}

} // namespace stopline::preload
