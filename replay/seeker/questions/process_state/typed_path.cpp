#include "replay/seeker/questions/process_state/typed_path.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::verify {

namespace {

using debuginfo::constantOf;
using debuginfo::nameOf;
using debuginfo::tagOf;

/// These hold thread ids, counts of waits, saved registers, or fields that MPI need not set.
bool isOpaqueType(std::string_view name) {
    constexpr std::string_view kNames[] = {"pthread_mutex_t",
                                           "pthread_cond_t",
                                           "pthread_rwlock_t",
                                           "pthread_barrier_t",
                                           "pthread_attr_t",
                                           "sem_t",
                                           "mtx_t",
                                           "cnd_t",
                                           "omp_lock_t",
                                           "omp_nest_lock_t",
                                           "cl_platform_id",
                                           "cl_device_id",
                                           "cl_context",
                                           "cl_command_queue",
                                           "cl_program",
                                           "cl_kernel",
                                           "cl_mem",
                                           "cl_event",
                                           "MPI_Status",
                                           "mpi_status",
                                           "__jmp_buf_tag",
                                           "__va_list_tag",
                                           "ucontext_t",
                                           "sigaction",
                                           "__sigset_t"};
    return std::ranges::find(kNames, name) != std::end(kNames);
}

bool isAggregate(Dwarf_Die type) {
    const int tag = tagOf(type);
    return tag == DW_TAG_structure_type || tag == DW_TAG_class_type || tag == DW_TAG_union_type;
}

/// The interpreter puts its objects at other addresses in each replay.
bool pointsToPythonObject(Dwarf_Die type) {
    const auto target =
        tagOf(type) == DW_TAG_pointer_type ? debuginfo::referenceOf(type, DW_AT_type) : std::nullopt;
    return target && nameOf(*target).starts_with("Py") && nameOf(*target).ends_with("Object");
}

bool isNumber(Dwarf_Die type) {
    return tagOf(type) == DW_TAG_base_type || tagOf(type) == DW_TAG_enumeration_type ||
           nameOf(type).starts_with("complex<");
}

/// The bits that a bit field has in the byte at an offset of its structure.
std::uint8_t bitsInByte(std::uint64_t firstBit, std::uint64_t count, std::uint64_t offset) {
    unsigned bits = 0;
    for (unsigned i = 0; i < 8; ++i) {
        bits |= offset * 8 + i - firstBit < count ? 1U << i : 0;
    }
    return std::uint8_t(bits);
}

} // namespace

void PathFinder::takeTypeOf(Dwarf_Die entry, TypedPath& path) const {
    constexpr int kMostAliases = 32;
    std::optional<Dwarf_Die> alias = entry;
    path.type = debuginfo::plainTypeOf(entry);
    for (int i = 0; i < kMostAliases && path.type && alias && alias->addr != path.type->addr; ++i) {
        alias = debuginfo::referenceOf(*alias, DW_AT_type);
        path.ignored = path.ignored || (alias && isOpaqueType(nameOf(*alias)));
    }
    path.ignored = path.ignored || (path.type && pointsToPythonObject(*path.type));
    if (path.type && isAggregate(*path.type) && dwarf_hasattr(&*path.type, DW_AT_declaration) != 0) {
        path.type = m_types(std::string(nameOf(*path.type)));
    }
}

TypedPath PathFinder::start(Dwarf_Die variable, Address address) const {
    TypedPath path{std::string(nameOf(variable)), {}, address};
    takeTypeOf(variable, path);
    return path;
}

std::uint64_t PathFinder::bytesWithPointers(const TypedPath& path) const {
    std::optional<Dwarf_Die> inner = path.type;
    while (inner && tagOf(*inner) == DW_TAG_array_type && !isDescriptor(*inner)) {
        inner = debuginfo::plainTypeOf(*inner);
    }
    return !inner || isNumber(*inner) ? 0 : bytesOf(*path.type, path.address, m_around);
}

TypedPath PathFinder::element(TypedPath array, Address data, Address target) const {
    const std::vector<Axis> axes = axesOf(*array.type, array.address, m_around);
    const std::uint64_t bytes =
        isDescriptor(*array.type) ? UINT64_MAX / 2 : bytesOf(*array.type, data, m_around);
    takeTypeOf(*array.type, array);
    if (axes.empty() || !array.type) {
        return {array.text, {}, data, {data, data + bytes}, false, false, array.ignored};
    }
    auto offset = std::int64_t(target - data);
    array.text =
        (array.pointee ? "(*" + array.text + ")" : array.text) + subscriptsAt(axes, offset, m_around.fortran);
    array.address = target - Address(offset);
    array.array = isNumber(*array.type) ? Range{data, data + bytes} : Range();
    array.pointee = array.internal = false;
    return array;
}

TypedPath PathFinder::member(const TypedPath& whole, Address target, std::uint8_t bits) const {
    const std::uint64_t offset = target - whole.address;
    TypedPath gap = whole;
    gap.type.reset();
    gap.ignored = true;
    for (Dwarf_Die field : debuginfo::childrenOf(*whole.type)) {
        const bool isBase = tagOf(field) == DW_TAG_inheritance;
        if ((!isBase && tagOf(field) != DW_TAG_member) || dwarf_hasattr(&field, DW_AT_declaration) != 0) {
            continue;
        }
        TypedPath part = whole;
        const std::string name(isBase ? std::string_view() : nameOf(field));
        if (name.starts_with("_M_") || name.starts_with("__") || (m_around.fortran && name == "_data")) {
            part.internal = true;
            part.owner = name == "_M_head_impl" || name == "_M_ptr";
        } else if (!name.empty() && !(whole.internal && name.starts_with('_'))) {
            const char* jointInC = whole.pointee ? "->" : ".";
            const char* joint = m_around.fortran ? "%" : jointInC;
            part.text = whole.text == "this" && whole.pointee ? name : (whole.text + joint).append(name);
            part.pointee = part.internal = false;
        }
        takeTypeOf(field, part);
        const auto start = constantOf(field, DW_AT_data_member_location);
        if (const auto width = constantOf(field, DW_AT_bit_size)) {
            const std::uint64_t first =
                constantOf(field, DW_AT_data_bit_offset)
                    .value_or(8 * (start.value_or(0) + constantOf(field, DW_AT_byte_size).value_or(0)) -
                              constantOf(field, DW_AT_bit_offset).value_or(0) - *width);
            if ((bitsInByte(first, *width, offset) & bits) != 0) {
                return {part.text, {}, target};
            }
            continue;
        }
        part.address += start.value_or(0);
        const std::uint64_t size = part.type ? bytesOf(*part.type, part.address, m_around) : 0;
        if (size == 0 || (!start && tagOf(*whole.type) != DW_TAG_union_type) || isDescriptor(*part.type)) {
            gap.ignored = gap.ignored && start && offset < *start; // its end is unknown
        }
        if (target - part.address < size) {
            const bool opaque = part.ignored;
            part = descend(std::move(part), target, bits);
            if (opaque || !part.ignored || part.type) { // other members can lie in the padding of this one
                return part;
            }
        }
    }
    return gap;
}

TypedPath PathFinder::descend(TypedPath path, Address target, std::uint8_t bits) const {
    while (path.type && !path.ignored && tagOf(*path.type) == DW_TAG_array_type &&
           !isDescriptor(*path.type)) {
        const Address data = path.address;
        path = element(std::move(path), data, target);
    }
    return path.type && !path.ignored && isAggregate(*path.type) ? member(path, target, bits) : path;
}

TypedPath PathFinder::follow(const TypedPath& pointer, Address value, Address target, Range block) const {
    if (pointer.type && isDescriptor(*pointer.type) && tagOf(*pointer.type) == DW_TAG_array_type) {
        return element(pointer, value, target);
    }
    const int tag = pointer.type ? tagOf(*pointer.type) : 0;
    TypedPath path{
        pointer.pointee && tag != 0 && !pointer.internal ? pointer.text + "[0]" : pointer.text, {}, value};
    if (tag == DW_TAG_pointer_type || tag == DW_TAG_reference_type || tag == DW_TAG_rvalue_reference_type) {
        takeTypeOf(*pointer.type, path);
    }
    const std::string actual = tag != 0 && (!path.type || isAggregate(*path.type)) ? m_classes(value) : "";
    if (const auto complete = actual.empty() ? std::nullopt : m_types(actual)) {
        path.type = complete;
    }
    // The nodes of the library's containers are declared by their base classes.
    if (!path.type || (pointer.internal && nameOf(*path.type).starts_with('_'))) {
        return {pointer.text, {}, value, block};
    }
    if (tagOf(*path.type) == DW_TAG_array_type && (m_around.fortran || tag != DW_TAG_pointer_type)) {
        return path;
    }
    const std::uint64_t size = bytesOf(*path.type, value, m_around);
    if (size == 0) {
        return {pointer.text, {}, value, block};
    }
    const bool single =
        isAggregate(*path.type) && block.size() < 2 * size && (!pointer.internal || pointer.owner);
    if (target - value < size && (single || m_around.fortran || tag != DW_TAG_pointer_type)) {
        path.pointee = tag == DW_TAG_pointer_type && !m_around.fortran;
        return path;
    }
    if (single) {
        return {pointer.text, {}, value, {target / 8 * 8, block.end}};
    }
    auto offset = std::int64_t(target - value);
    const std::string subscript = subscriptsAt({{0, 0, std::int64_t(size)}}, offset, false);
    path.pointee = subscript == "[0]" && isAggregate(*path.type) && !pointer.internal;
    path.text += path.pointee ? "" : subscript;
    path.address = target - Address(offset);
    path.array = isNumber(*path.type) ? block : Range();
    return path;
}

} // namespace stopline::verify
