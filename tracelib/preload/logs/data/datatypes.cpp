#include "tracelib/preload/logs/data/datatypes.h"

#include "tracelib/preload/rank/mpi/mpi_state.h"
#include "tracelib/preload/rank/mpi/type_contents.h"
#include "tracelib/preload/rank/mpi/type_walk.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>

namespace stopline::preload {

using trace::Run;

namespace {

constexpr std::size_t kMostRuns = std::size_t{1} << 22;
constexpr MPI_Aint kMostUnpackedBytes = MPI_Aint{1} << 28;

} // namespace

void TypeLayout::describe(EffectList& effects, EffectKind kind, std::uint32_t argument, std::int64_t offset,
                          std::int64_t count) const {
    const trace::StoredSignature stored(signature);
    const trace::Payload payload{0, trace::hasSignature(kind) ? stored.words[0] : 0, extent};
    effects.add(kind, argument, start + offset, static_cast<std::uint64_t>(count * size),
                static_cast<std::uint32_t>(runs.size()));
    effects.append(&payload, sizeof payload);
    effects.append(runs.data(), runs.size_bytes());
    if (trace::hasSignature(kind)) {
        effects.append(stored.further().data(), stored.further().size_bytes());
    }
}

const TypeLayout* TypeLayouts::examinePredefined(MPI_Datatype type) {
    return isPredefinedType(toWord(type)) && type != mpi.predefined.datatypeNull ? examine(type) : nullptr;
}

const TypeLayout* TypeLayouts::examine(MPI_Datatype type) {
    const Asking asking;
    const TypeBounds bounds(type);
    Entry& entry = entryOf(type);
    entry.generation = 0;
    m_count = 0;
    if (!bounds.valid || !flatten(type) || !entry.runs.reserve(m_count)) {
        return nullptr;
    }
    entry.layout = {bounds.size, bounds.extent, bounds.start, {}, examineType(type).signature};
    if (m_count != 1 || m_runs[0].count != 1 || bounds.size != bounds.extent) {
        std::copy_n(m_runs.data(), m_count, entry.runs.data());
        entry.layout.start = 0;
        entry.layout.runs = {entry.runs.data(), m_count};
    }
    entry.type = type;
    entry.generation = generation();
    return &entry.layout;
}

bool TypeLayouts::push(const Run& run) {
    if (m_count == kMostRuns || !m_runs.reserve(m_count + 1)) {
        return false;
    }
    m_runs[m_count++] = run;
    return true;
}

/// Replaces the runs from `first` on by `count` copies of them, `stride` apart and moved by `shift`.
bool TypeLayouts::repeat(std::size_t first, std::int64_t count, std::int64_t stride, std::int64_t shift) {
    const std::size_t end = m_count = count > 0 ? m_count : first;
    for (std::size_t i = first; i < end; ++i) {
        m_runs[i].offset += shift;
    }
    if (end == first || count == 1) {
        return true;
    }
    if (Run& only = m_runs[first]; end == first + 1) {
        if (only.count == 1 && only.bytes == stride) {
            only.bytes *= count;
            return true;
        }
        if (only.count == 1 || only.count * only.stride == stride) {
            only.stride = stride / only.count;
            only.count *= count;
            return true;
        }
    }
    for (std::int64_t copy = 1; copy < count; ++copy) {
        for (std::size_t i = first; i < end; ++i) {
            Run run = m_runs[i];
            run.offset += copy * stride;
            if (!push(run)) {
                return false;
            }
        }
    }
    return true;
}

/// Appends the runs of one element.
bool TypeLayouts::flatten(MPI_Datatype type) {
    const TypeBounds bounds(type);
    const TypeEnvelope envelope(type);
    if (bounds.size == 0) {
        return bounds.valid;
    }
    if (envelope.types == 0 && bounds.size == bounds.span) {
        return push({bounds.start, bounds.size, 1, 0});
    }
    if (envelope.types == 0 || envelope.combiner == MPI_COMBINER_DARRAY) {
        return flattenByUnpacking(type);
    }
    return withTypeContents(type, envelope,
                            [this](const Contents& contents) { return flattenContents(contents); });
}

bool TypeLayouts::flattenContents(const Contents& contents) {
    const int* n = contents.integers;
    const std::size_t first = m_count;
    const std::int64_t extent = TypeBounds(contents.types[0]).extent;
    const auto block = [this, first](MPI_Datatype type, std::int64_t length, std::int64_t offset) {
        const std::size_t at = m_count;
        if (!flatten(type) || !repeat(at, length, TypeBounds(type).extent, offset)) {
            return false;
        }
        if (at > first && m_count == at + 1 && m_runs[at].count == 1 && m_runs[at - 1].count == 1 &&
            m_runs[at - 1].offset + m_runs[at - 1].bytes == m_runs[at].offset) {
            m_runs[at - 1].bytes += m_runs[--m_count].bytes;
        }
        return true;
    };
    const auto blocks = [n](auto one) {
        for (int i = 0; i < n[0]; ++i) {
            if (!one(i)) {
                return false;
            }
        }
        return true;
    };
    const auto inner = contents.types[0];
    switch (contents.combiner) {
    case MPI_COMBINER_DUP:
    case MPI_COMBINER_RESIZED:
        return flatten(inner);
    case MPI_COMBINER_CONTIGUOUS:
        return block(inner, n[0], 0);
    case MPI_COMBINER_VECTOR:
        return block(inner, n[1], 0) && repeat(first, n[0], n[2] * extent, 0);
    case MPI_COMBINER_HVECTOR:
        return block(inner, n[1], 0) && repeat(first, n[0], contents.addresses[0], 0);
    case MPI_COMBINER_INDEXED:
        return blocks([&](int i) { return block(inner, n[1 + i], n[1 + n[0] + i] * extent); });
    case MPI_COMBINER_HINDEXED:
        return blocks([&](int i) { return block(inner, n[1 + i], contents.addresses[i]); });
    case MPI_COMBINER_INDEXED_BLOCK:
        return blocks([&](int i) { return block(inner, n[1], n[2 + i] * extent); });
    case MPI_COMBINER_HINDEXED_BLOCK:
        return blocks([&](int i) { return block(inner, n[1], contents.addresses[i]); });
    case MPI_COMBINER_STRUCT:
        return blocks([&](int i) { return block(contents.types[i], n[1 + i], contents.addresses[i]); });
    case MPI_COMBINER_SUBARRAY:
        return flattenSubarray(contents);
    default:
        return false;
    }
}

bool TypeLayouts::flattenSubarray(const Contents& contents) {
    const int dimensions = contents.integers[0];
    const int* sizes = contents.integers + 1;
    const int* lengths = sizes + dimensions;
    const int* starts = lengths + dimensions;
    const bool lastIsFastest = starts[dimensions] == MPI_ORDER_C;
    const std::size_t first = m_count;
    std::int64_t stride = TypeBounds(contents.types[0]).extent;
    bool done = flatten(contents.types[0]);
    for (int i = 0; done && i < dimensions; ++i) {
        const int dimension = lastIsFastest ? dimensions - 1 - i : i;
        done = repeat(first, lengths[dimension], stride, starts[dimension] * stride);
        stride *= sizes[dimension];
    }
    return done;
}

/// Lets MPI unpack one element into zeroed memory and looks at the bytes that changed. The runs come in
/// address order, which is the packing order of distributed arrays and of the predefined pairs.
bool TypeLayouts::flattenByUnpacking(MPI_Datatype type) {
    const TypeBounds bounds(type);
    if (bounds.span > kMostUnpackedBytes || bounds.size > bounds.span) {
        return false;
    }
    const WorkArea area(static_cast<std::size_t>(bounds.span + bounds.size));
    MPI_Datatype committed{};
    if (area.data() == nullptr || STOPLINE_LOCAL_MPI(Type_contiguous)(1, type, &committed) != MPI_SUCCESS) {
        return false;
    }
    char* const begin = area.data();
    char* const end = begin + bounds.span;
    std::fill_n(end, bounds.size, 1);
    int position = 0;
    bool done = STOPLINE_LOCAL_MPI(Type_commit)(&committed) == MPI_SUCCESS &&
                STOPLINE_LOCAL_MPI(Unpack)(end, static_cast<int>(bounds.size), &position,
                                           fromWord<void*>(toWord(begin) - bounds.start), 1, committed,
                                           mpi.predefined.self) == MPI_SUCCESS;
    mpi.real.Type_free(&committed);
    for (char* at = std::find(begin, end, 1); done && at != end;) {
        char* const gap = std::find(at, end, 0);
        done = push({bounds.start + (at - begin), gap - at, 1, 0});
        at = std::find(gap, end, 1);
    }
    return done;
}

} // namespace stopline::preload
