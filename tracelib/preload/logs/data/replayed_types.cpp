#include "tracelib/preload/logs/data/replayed_types.h"

#include "tracelib/preload/logs/data/effects.h"

#include <algorithm>

namespace stopline::preload {

namespace {

/// 0 unless the handle is that of a predefined type without gaps.
std::int64_t predefinedTypeSize([[maybe_unused]] Word handle) {
#if defined(STOPLINE_DIALECT_OPENMPI)
    struct Head { // of opal_datatype_t; the comparisons reject any other layout
        std::int64_t object[3], size, trueLower, trueUpper, lower, upper;
    };
    const auto* type = isPredefinedHandle(encodeHandle(handle)) ? fromWord<const Head*>(handle) : nullptr;
    return type != nullptr && type->trueLower == 0 && type->lower == 0 && type->trueUpper == type->size &&
                   type->upper == type->size
               ? type->size
               : 0;
#elif defined(STOPLINE_DIALECT_MPICH)
    constexpr Word kBuiltInType = 0x4c;
    return handle >> 24 == kBuiltInType ? handle >> 8 & 0xff : 0;
#else
    return 0;
#endif
}

std::int64_t listedInteger(const LoggedCall& call, unsigned argument, std::int64_t index) {
    return (call.spec->wide >> argument & 1U) != 0
               ? fromWord<const std::int64_t*>(call.words[argument])[index]
               : fromWord<const int*>(call.words[argument])[index];
}

} // namespace

ReplayedTypes::Id ReplayedTypes::add(const Type& type) {
    if (!m_types.reserve(m_lastType + 2)) {
        return 0;
    }
    m_types[++m_lastType] = type;
    return m_lastType;
}

ReplayedTypes::Id ReplayedTypes::basic(std::int64_t size) {
    return size > 0 ? add({size, 0, size, std::min<std::int64_t>(size, sizeof(double))}) : 0;
}

void ReplayedTypes::setName(Word handle, Id type) {
    Name* const end = m_names.data() + m_nameCount;
    if (Name* const known = std::ranges::find(m_names.data(), end, handle, &Name::handle); known != end) {
        known->type = type;
    } else if (m_names.reserve(m_nameCount + 1)) {
        m_names[m_nameCount++] = {handle, type};
    }
}

ReplayedTypes::Id ReplayedTypes::find(Word handle) {
    for (std::size_t i = m_nameCount; i-- > 0;) {
        if (m_names[i].handle == handle && m_names[i].type != 0) {
            return m_names[i].type;
        }
    }
    const Id type = basic(predefinedTypeSize(handle));
    setName(handle, type);
    return type;
}

bool ReplayedTypes::append(Type& type, Block block) {
    if (block.type == 0 || !m_blocks.reserve(m_blockCount + 1)) {
        return false;
    }
    const Type& inner = m_types[block.type];
    if (block.count <= 0 || (inner.size == 0 && !inner.isResized)) {
        return true;
    }
    const std::int64_t last = block.offset + (block.count - 1) * block.stride;
    const std::int64_t lower = std::min(block.offset, last) + inner.lower;
    const std::int64_t upper = std::max(block.offset, last) + inner.upper;
    type.lower = type.blocks == 0 ? lower : std::min(type.lower, lower);
    type.upper = type.blocks == 0 ? upper : std::max(type.upper, upper);
    type.alignment = std::max(type.alignment, inner.alignment);
    type.isResized = type.isResized || inner.isResized;
    type.firstBlock = m_blockCount - type.blocks++;
    block.position = type.size;
    type.size += block.count * inner.size;
    m_blocks[m_blockCount++] = block;
    return true;
}

ReplayedTypes::Id ReplayedTypes::repeated(const Block& block) {
    Type type;
    if (!append(type, block)) {
        return 0;
    }
    if (block.offset == 0 && m_types[block.type].blocks == 0 && block.stride == sizeOf(block.type)) {
        type.blocks = 0;
    }
    return add(type);
}

ReplayedTypes::Id ReplayedTypes::resized(Id type, std::int64_t lower, std::int64_t extent) {
    if (type == 0) {
        return 0;
    }
    Type changed = m_types[type];
    changed.lower = lower;
    changed.upper = lower + extent;
    changed.isResized = true;
    return add(changed);
}

/// The indexed types and structures have the arguments count, lengths, displacements and types.
ReplayedTypes::Id ReplayedTypes::listed(std::string_view name, const LoggedCall& call) {
    const bool isStruct = name.ends_with("struct");
    const bool countsBytes = isStruct || name.starts_with("create_h") || name == "hindexed";
    Type type;
    for (std::int64_t i = 0; i < call.words[0]; ++i) {
        const Id inner =
            find(isStruct ? toWord(fromWord<const MPI_Datatype*>(call.words[3])[i]) : call.words[3]);
        if (!append(type, {inner, listedInteger(call, 2, i) * (countsBytes ? 1 : extentOf(inner)),
                           name.ends_with("_block") ? call.words[1] : listedInteger(call, 1, i),
                           extentOf(inner)})) {
            return 0;
        }
    }
    if (isStruct && !type.isResized) {
        type.upper += (type.alignment - (type.upper - type.lower) % type.alignment) % type.alignment;
    }
    return add(type);
}

ReplayedTypes::Id ReplayedTypes::subarray(const LoggedCall& call) {
    Id type = find(call.words[5]);
    std::int64_t stride = extentOf(type);
    for (std::int64_t i = 0; i < call.words[0]; ++i) {
        const std::int64_t axis = call.words[4] == MPI_ORDER_C ? call.words[0] - 1 - i : i;
        type = repeated({type, listedInteger(call, 3, axis) * stride, listedInteger(call, 2, axis), stride});
        stride *= listedInteger(call, 1, axis);
    }
    return resized(type, 0, stride);
}

ReplayedTypes::Id ReplayedTypes::construct(std::string_view name, const LoggedCall& call) {
    const auto& words = call.words;
    if (name == "dup") {
        return find(words[0]);
    }
    if (name == "create_resized") {
        return resized(find(words[0]), words[1], words[2]);
    }
    if (name == "contiguous") {
        const Id inner = find(words[1]);
        return repeated({inner, 0, words[0], extentOf(inner)});
    }
    if (name.ends_with("vector")) {
        const Id inner = find(words[3]);
        const std::int64_t extent = extentOf(inner);
        return repeated({repeated({inner, 0, words[1], extent}), 0, words[0],
                         words[2] * (name == "vector" ? extent : 1)});
    }
    if (name.ends_with("indexed") || name.ends_with("indexed_block") || name.ends_with("struct")) {
        return listed(name, call);
    }
    return name == "create_subarray" ? subarray(call) : 0;
}

void ReplayedTypes::note(std::string_view name, const LoggedCall& call) {
    const Output& made = call.spec->outputs[0];
    if (made.kind == Output::Kind::Handle && name != "commit" && name != "free") {
        setName(toWord(*fromWord<const MPI_Datatype*>(call.words[made.argument])), construct(name, call));
    }
}

ReplayedTypes::Stretch ReplayedTypes::locateIn(const Block& block, std::int64_t position) {
    const Type& type = m_types[block.type];
    const std::int64_t start = block.offset + position / type.size * block.stride;
    const std::int64_t within = position % type.size;
    if (type.blocks == 0) {
        return {start + within,
                block.stride == type.size ? block.count * type.size - position : type.size - within};
    }
    const Block* const first = m_blocks.data() + type.firstBlock;
    const Block& inner =
        std::ranges::upper_bound(first, first + type.blocks, within, {}, &Block::position)[-1];
    const Stretch found = locateIn(inner, within - inner.position);
    return {start + found.offset, found.bytes};
}

ReplayedTypes::Stretch ReplayedTypes::locate(Id type, std::int64_t position) {
    return locateIn({type, 0, INT64_MAX / m_types[type].size, extentOf(type)}, position);
}

} // namespace stopline::preload
