#include "tracelib/preload/checks/call_buffers.h"

#include "tracelib/preload/checks/arguments.h"

#include <cstring>

namespace stopline::preload {

namespace {

/// The index of the first NaN, or -1. It compares bits, so that a signalling NaN raises no exception.
template <typename Bits>
std::int64_t firstNan(Word address, std::int64_t count, Bits infinity) {
    constexpr Bits kMagnitude = ~Bits{0} >> 1U;
    // Programs pack integers into buffers of reals. Small negative ones look like NaNs that no arithmetic
    // makes.
    constexpr Bits kNegativeIntegers = ~Bits{0} << 4 * sizeof(Bits);
    constexpr std::int64_t kAtOnce = 64;
    const auto bitsAt = [address](std::int64_t i) {
        Bits bits = 0;
        std::memcpy(&bits, fromWord<const char*>(address) + i * Word{sizeof bits}, sizeof bits);
        return bits;
    };
    const auto mayHaveNan = [&](std::int64_t first) { // without branches, so that it vectorises
        Bits borrows = 0;
        for (std::int64_t i = 0; i < kAtOnce; ++i) {
            borrows |= infinity - (bitsAt(first + i) & kMagnitude);
        }
        return borrows > kMagnitude;
    };
    for (std::int64_t first = 0; first < count; first += kAtOnce) {
        if (first + kAtOnce <= count && !mayHaveNan(first)) {
            continue;
        }
        for (std::int64_t i = first; i < std::min(count, first + kAtOnce); ++i) {
            if ((bitsAt(i) & kMagnitude) > infinity && bitsAt(i) < kNegativeIntegers) {
                return i;
            }
        }
    }
    return -1;
}

Region ascending(Region region) {
    return region.stride >= 0
               ? region
               : Region{region.block(region.count - 1), region.bytes, region.count, -region.stride};
}

Word originOf(const CheckedCall& call, const Transfer& transfer, const TypeLayout& layout) {
    return call.get(transfer.roles.buffer) +
           transfer.offset * (call.has(transfer.roles.types) ? 1 : layout.extent);
}

/// The receive buffer holds the data to be sent.
bool sendsInPlace(const CheckedCall& call) {
    const Action action = call.spec->action;
    return action == Action::Reduce || action == Action::Allreduce
               ? isInPlace(call.get<const void*>(Role::SendBuffer))
               : replacesItsMessage(call) && call.get(Role::Dest) != MPI_PROC_NULL;
}

} // namespace

/// Stops when `visit` returns false.
template <typename Visit>
void CallBuffers::forEachRegion(const CheckedCall& call, const Transfer& transfer, Visit visit) {
    const TypeLayout* layout = m_types.layoutOf(transfer.type);
    if (layout == nullptr || layout->size == 0) {
        return;
    }
    const Word origin = originOf(call, transfer, *layout);
    if (layout->runs.empty()) {
        visit(Region{origin + layout->start, transfer.count * layout->size, 1, 0});
        return;
    }
    if (const trace::Run& run = layout->runs.front(); layout->runs.size() == 1 && run.count == 1) {
        visit(ascending({origin + run.offset, run.bytes, transfer.count, layout->extent}));
        return;
    }
    for (std::int64_t element = 0; element < transfer.count; ++element) {
        for (const trace::Run& run : layout->runs) {
            if (!visit(ascending(
                    {origin + element * layout->extent + run.offset, run.bytes, run.count, run.stride}))) {
                return;
            }
        }
    }
}

std::span<const BufferUse> CallBuffers::usesOf(const CheckedCall& call) {
    std::size_t inputs = 0;
    std::size_t outputs = 0;
    if (call.has(Role::Partitions)) {
        return {}; // the program may use parts of such a buffer while the request is active
    }
    forEachTransfer(call, [&](const Transfer& transfer) {
        std::size_t& count = transfer.output() ? outputs : inputs;
        forEachRegion(call, transfer, [&](const Region& region) {
            if (count == kRegionsPerBuffer) {
                return false;
            }
            m_uses[inputs + outputs] = {region, transfer.output()};
            ++count;
            return true;
        });
    });
    return {m_uses, inputs + outputs};
}

void CallBuffers::extend(Extent& extent, const CheckedCall& call, const Transfer& transfer) {
    const TypeFacts& facts = m_types.factsOf(transfer.type);
    const TypeLayout* layout = m_types.layoutOf(transfer.type);
    if (layout == nullptr || layout->size == 0 || call.has(transfer.roles.types)) {
        return;
    }
    MPI_Aint start = 0;
    MPI_Aint span = 0;
    real.Type_get_true_extent(transfer.type, &start, &span);
    const Region all =
        ascending({originOf(call, transfer, *layout) + start, span, transfer.count, layout->extent});
    extent.begin = extent.end == 0 ? all.begin : std::min(extent.begin, all.begin);
    extent.end = std::max(extent.end, all.end());
    extent.oneObject = !facts.byteOffsets || (transfer.count > 1 && span <= layout->extent);
    extent.signature = facts.signature;
}

void CallBuffers::examine(const CheckedCall& call) {
    Extent sent;
    Extent received;
    forEachTransfer(
        call, [&](const Transfer& transfer) { extend(transfer.output() ? received : sent, call, transfer); });
    const bool inPlace = sendsInPlace(call);
    logTypes(call, {(inPlace ? received : sent).signature, received.signature, operationOf(call), true});
    const bool sentFits = checkSize(call, sent, false);
    const bool receivedFits = checkSize(call, received, true);
    if (!m_sentNan && sentFits && receivedFits && call.spec->timing != Timing::Persistent) {
        forEachTransfer(call, [&](const Transfer& transfer) {
            if (transfer.output() == inPlace && !m_sentNan) {
                findNan(call, transfer);
            }
        });
    }
}

void CallBuffers::logTypes(const CheckedCall& call, const LoggedTypes& types) {
    LoggedTypes& logged = m_loggedTypes[call.mark.site << 16U | call.mark.thread];
    if (logged != types) {
        logged = types;
        CheckRecord record;
        record.kind = CheckRecord::Kind::Types;
        record.call = call.mark;
        record.call.site = 1; // the trace has it, and these records can be many
        record.sent = types.sent;
        record.received = types.received;
        record.operation = types.operation;
        Reporter::write(record);
    }
}

bool CallBuffers::checkSize(const CheckedCall& call, const Extent& extent, bool output) {
    // Per call site the debugger examines the first buffers, then those that reach further than all before.
    constexpr std::uint32_t kFirstPlaces = 32;
    constexpr std::uint32_t kMostPlaces = 1024;
    if (extent.end == 0 || !extent.oneObject) {
        return true;
    }
    const Word bytes = extent.end - extent.begin;
    if (const HeapBlock block = m_memory.blockAt(extent.begin); block.begin != 0) {
        if (extent.end > block.end) {
            m_reporter.report(
                RankProblem::BufferTooSmall, call.mark, {},
                "%s %s %ld bytes, but its buffer ends after %ld (in an allocation of %ld bytes).",
                call.spec->name, output ? "may write" : "reads", bytes, block.end - extent.begin,
                block.end - block.begin);
        }
        return extent.end <= block.end;
    }
    const std::uint64_t argument = call.mark.site * 2 + (output ? 1 : 0);
    const Word identity[] = {Word(argument), extent.begin, extent.end, extent.signature.runs[0].type};
    LoggedPlaces& logged = m_loggedPlaces[argument];
    if (logged.count < (extent.end > logged.highestEnd ? kMostPlaces : kFirstPlaces) &&
        !std::exchange(m_seenBuffers[trace::contentHash(identity, sizeof identity)], true)) {
        logged = {logged.count + 1, std::max(logged.highestEnd, extent.end)};
        CheckRecord record;
        record.kind = CheckRecord::Kind::Buffer;
        record.call = call.mark;
        record.sent = extent.signature;
        record.buffer.output = output;
        record.buffer.address = std::uint64_t(extent.begin);
        record.buffer.bytes = std::uint64_t(bytes);
        m_memory.reportPlace(record);
    }
    return true;
}

void CallBuffers::findNan(const CheckedCall& call, const Transfer& transfer) {
    const TypeFacts& facts = m_types.factsOf(transfer.type);
    const trace::TypeSignature::Run element = facts.signature.runs[0];
    const trace::ValueClass values =
        element.basic().matchesAnything ? trace::ValueClass::Raw : element.basic().values;
    const std::int64_t width = values == trace::ValueClass::Real      ? element.bytes
                               : values == trace::ValueClass::Complex ? element.bytes / 2
                                                                      : 0;
    if (!facts.signature.uniform() || (width != sizeof(double) && width != sizeof(float))) {
        return;
    }
    Extent extent;
    extend(extent, call, transfer);
    if (extent.end == 0 || !m_memory.readable({extent.begin, extent.end - extent.begin, 1, 0})) {
        return;
    }
    forEachRegion(call, transfer, [&](const Region& region) {
        for (std::int64_t i = 0; i < region.count && !m_sentNan; ++i) {
            const Word begin = region.block(i);
            const std::int64_t index =
                width == sizeof(double) ? firstNan(begin, region.bytes / width, std::uint64_t{0x7ff} << 52U)
                                        : firstNan(begin, region.bytes / width, std::uint32_t{0xff} << 23U);
            if (index >= 0) {
                m_sentNan = true;
                const Word buffer = call.get(transfer.roles.buffer);
                m_reporter.report(RankProblem::NotANumber, call.mark, {}, "at offset %ld of its buffer",
                                  (begin + index * width - (buffer != 0 ? buffer : extent.begin)) /
                                      element.bytes);
            }
        }
        return !m_sentNan;
    });
}

} // namespace stopline::preload
