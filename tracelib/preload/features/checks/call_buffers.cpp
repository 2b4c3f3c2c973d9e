#include "tracelib/preload/features/checks/call_buffers.h"

#include "tracelib/format/control/python_control.h"
#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/features/checks/arguments.h"
#include "tracelib/preload/features/checks/nan_search.h"
#include "tracelib/preload/features/checks/python_arrays.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <cstring>

namespace stopline::preload {

namespace {

std::uint64_t siteKey(const CheckedCall& call) {
    return call.mark.site << 16U | call.mark.thread;
}

bool isOneWayMessage(const CheckedCall& call) {
    return call.spec->action == Action::Message && call.has(Role::Comm) && !call.has(Role::Partitions) &&
           call.spec->timing != Timing::Persistent &&
           call.has(Role::SendBuffer) != call.has(Role::RecvBuffer);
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
    forEachRegionOf(*layout, originOf(call, transfer, *layout), transfer.count, visit);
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
            if (count == kRegionsPerBuffer || !m_regions.reserve(inputs + outputs + 1)) {
                return false;
            }
            m_regions[inputs + outputs] = region;
            ++count;
            return true;
        });
    });
    std::size_t uses = 0;
    for (const bool output : {false, true}) {
        const std::span regions(m_regions.data() + (output ? inputs : 0), output ? outputs : inputs);
        if (!std::ranges::is_sorted(regions, {}, &Region::begin)) {
            std::ranges::sort(regions, {}, &Region::begin);
        }
        if (!regions.empty()) {
            m_uses[uses++] = {regions, output,
                              std::uint8_t(call.argument(output ? Role::RecvBuffer : Role::SendBuffer))};
        }
    }
    // MPI_Compare_and_swap, the only fetching call without an operation, has a second input.
    if (call.spec->action == Action::Access && !call.has(Role::Operation) && uses == 2 &&
        call.words[1] != call.get(Role::RecvBuffer)) {
        m_compared = {call.words[1], m_regions[0].bytes, 1, 0};
        m_uses[uses++] = {{&m_compared, 1}, false, 1};
    }
    return {m_uses, uses};
}

void CallBuffers::checkWindow(const CheckedCall& call) {
    const Word base = call.get(Role::WindowBase);
    if (const Word bytes = call.get(Role::WindowBytes);
        base != 0 && bytes > 0 && bytes < AccessRecord::kLimit) {
        checkSize(call, {base, base + bytes, true, {}}, true);
    }
}

void CallBuffers::extend(Extent& extent, const CheckedCall& call, const Transfer& transfer) {
    const TypeFacts& facts = m_types.factsOf(transfer.type);
    const TypeLayout* layout = m_types.layoutOf(transfer.type);
    if (layout == nullptr || layout->size == 0 || call.has(transfer.roles.types)) {
        return;
    }
    MPI_Aint start = 0;
    MPI_Aint span = 0;
    mpi.real.Type_get_true_extent(transfer.type, &start, &span);
    const Region all =
        Region{originOf(call, transfer, *layout) + start, span, transfer.count, layout->extent}.ascending();
    if (extent.end == 0 && facts.byteOffsets) {
        extent.type = transfer.type;
        extent.origin = originOf(call, transfer, *layout);
    }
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
    LoggedTypes types{(inPlace ? received : sent).signature, received.signature, operationOf(call), 0, true};
    if (const auto type = call.get<MPI_Datatype>(Role::TargetType);
        call.get(Role::TargetCount) > 0 && keyOf(type) != 0 && type != mpi.predefined.datatypeNull) {
        // The target is the other end of the transfer. MPI_Get_accumulate has two, of which the doubtful one
        // counts.
        const trace::TypeSignature& target = m_types.factsOf(type).signature;
        (types.sent.length == 0 || types.sent == target ? types.sent : types.received) = target;
    }
    logTypes(call, types);
    checkPythonArray(call, call.get(Role::SendBuffer), sent.signature, m_reporter);
    checkPythonArray(call, call.get(Role::RecvBuffer), received.signature, m_reporter);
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

CallBuffers::KnownMessage& CallBuffers::knownMessage(const CheckedCall& call) {
    // Separate products, because a chain of them would take longer than the rest of the check.
    std::uint64_t key = mixKey(siteKey(call), toWord(call.spec)) +
                        mixKey(m_generation << 32U, call.mark.stack) +
                        mixKey(~std::uint64_t{0}, call.programStatus);
    for (std::size_t i = 0; i < call.argumentCount; ++i) {
        key += mixKey(i << 56U, call.words[i]);
    }
    return m_messages[key | 1U];
}

void CallBuffers::remember(const CheckedCall& call) {
    if (!isOneWayMessage(call) || PythonScope::possible()) {
        return;
    }
    const std::span<const BufferUse> uses = usesOf(call);
    if (uses.size() == 1 && uses[0].regions.size() == 1 && uses[0].regions[0].count == 1) {
        const bool output = uses[0].output;
        const std::uint8_t realBytes =
            output ? 0 : realBytesOf(m_types.factsOf(call.get<MPI_Datatype>(Role::SendType)).signature);
        knownMessage(call) = {uses[0].regions[0], m_typesRecords[siteKey(call)], realBytes, output};
    }
}

std::span<const BufferUse> CallBuffers::recall(const CheckedCall& call) {
    if (!isOneWayMessage(call)) {
        return {};
    }
    const KnownMessage& known = knownMessage(call);
    if (known.typesRecord == 0 || known.typesRecord != m_typesRecords[siteKey(call)]) {
        return {};
    }
    // The buffer may have been freed, and a smaller one allocated in its place.
    if (!m_memory.isOneObject(known.region.begin, known.region.end()) ||
        (known.realBytes != 0 && !m_sentNan &&
         (!rank.readable.has(known.region.begin, std::uint64_t(known.region.bytes)) ||
          firstNanIn(known.region.begin, known.region.bytes, known.realBytes) >= 0))) {
        return {};
    }
    m_uses[0] = {{&known.region, 1},
                 known.output,
                 std::uint8_t(call.argument(known.output ? Role::RecvBuffer : Role::SendBuffer))};
    return {m_uses, 1};
}

std::string_view CallBuffers::piecesOf(const CheckedCall& call) {
    const Action action = call.spec->action;
    if ((!call.has(Role::SendCounts) && !call.has(Role::RecvCounts)) || action > Action::ReduceScatter) {
        return {};
    }
    NumberList& list = m_reporter.numbers();
    const Role replaced = action == Action::Scatter ? Role::RecvBuffer : Role::SendBuffer;
    list.add({isInPlace(call.get<const void*>(replaced)) ? 1 : 0});
    const auto add = [&](const Transfer& piece) {
        const TypeLayout* layout = call.has(piece.roles.counts) ? m_types.layoutOf(piece.type) : nullptr;
        if (layout != nullptr && layout->size * piece.count != 0) {
            const auto first =
                call.has(piece.roles.types) ? layout->signature.runs[0] : trace::TypeSignature::Run();
            list.add(
                {piece.output() ? 1 : 0, piece.peer, layout->size * piece.count, first.type, first.bytes});
        }
    };
    if (action != Action::ReduceScatter) {
        forEachTransfer(call, add);
        return list.text();
    }
    int members = 0;
    mpi.real.Comm_size(call.get<MPI_Comm>(Role::Comm), &members);
    for (int peer = 0; peer < members; ++peer) {
        add({kRecvRoles, call.get<MPI_Datatype>(Role::RecvType), call.element(Role::RecvCounts, peer), 0,
             peer});
    }
    return list.text();
}

void CallBuffers::logTypes(const CheckedCall& call, LoggedTypes types) {
    const std::string_view pieces = m_listsFit ? piecesOf(call) : std::string_view();
    types.pieces = pieces.empty() ? 0 : trace::contentHash(pieces.data(), pieces.size());
    LoggedTypes& logged = m_loggedTypes[siteKey(call)];
    if (std::uint32_t& number = m_typesRecords[siteKey(call)]; logged != types || number == 0) {
        number = ++m_lastTypesRecord;
        logged = types;
        CheckRecord record;
        record.kind = CheckRecord::Kind::Types;
        record.call = call.mark;
        record.call.site = 1; // the trace has it, and these records can be many
        record.sent = types.sent;
        record.received = types.received;
        record.operation = types.operation;
        record.text = pieces;
        if (pieces.empty() || !m_reporter.writeBulk(record)) {
            m_listsFit = m_listsFit && pieces.empty();
            record.text = {};
            Reporter::write(record);
        }
    }
}

bool CallBuffers::checkSize(const CheckedCall& call, const Extent& extent, bool output) {
    if (extent.type != MPI_Datatype{} && !trace::isPythonSite(call.mark.site)) {
        m_places.logMembers(call, extent.origin, extent.type, extent.signature, output);
    }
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
        m_places.logPointers(call, extent.begin, block, extent.signature, output);
        return extent.end <= block.end;
    }
    m_places.logBuffer(call, extent.begin, bytes, extent.signature, output);
    return true;
}

void CallBuffers::findNan(const CheckedCall& call, const Transfer& transfer) {
    const TypeFacts& facts = m_types.factsOf(transfer.type);
    const trace::TypeSignature::Run element = facts.signature.runs[0];
    const std::int64_t width = realBytesOf(facts.signature);
    if (width == 0) {
        return;
    }
    Extent extent;
    extend(extent, call, transfer);
    if (extent.end == 0 || !m_memory.readable({extent.begin, extent.end - extent.begin, 1, 0})) {
        return;
    }
    forEachRegion(call, transfer, [&](const Region& region) {
        if (!rank.readable.has(region.begin, std::uint64_t(region.end() - region.begin))) {
            return false; // a datatype with absolute addresses can have a part on a device
        }
        for (std::int64_t i = 0; i < region.count && !m_sentNan; ++i) {
            const Word begin = region.block(i);
            const std::int64_t index = firstNanIn(begin, region.bytes, width);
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
