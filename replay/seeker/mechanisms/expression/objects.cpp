#include "replay/seeker/mechanisms/expression/objects.h"

#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/names/fortran_types.h"

#include <algorithm>
#include <bit>
#include <dwarf.h>

namespace stopline::expression {

namespace {

constexpr const char* kOutOfBounds = "subscript out of bounds";

/// A bound is a hidden variable that has no value at this point. gdb's helpers know other ways to it.
bool lacksBound(Dwarf_Die range, unsigned name, const CodePoint& point) {
    const auto variable = referenceOf(range, name);
    if (!variable || attributeOf(*variable, DW_AT_const_value)) {
        return false;
    }
    // That of an array in an OpenMP region lies in the frame of the procedure around it.
    return nameOf(point.function).find("._omp_fn.") != std::string_view::npos ||
           debuginfo::LocationExpression::at(attributeOf(*variable, DW_AT_location),
                                             point.address - point.bias)
               .empty();
}

/// gfortran omits the stores to those fields of a descriptor that no code reads, such as these two.
Term ifDescriptorIsComplete(const Term& field, Dwarf_Die type, const Term& descriptor) {
    constexpr std::int64_t kElementBytes = 16;
    constexpr std::int64_t kRank = 28;
    const std::string_view producer = names::textOf(names::unitOf(type), DW_AT_producer);
    const std::size_t level = producer.rfind(" -O");
    const bool isOptimised = level != std::string_view::npos && !producer.substr(level).starts_with(" -O0");
    if (!attributeOf(type, DW_AT_data_location) || !producer.starts_with("GNU") || !isOptimised) {
        return field;
    }
    const auto has = [&](std::int64_t offset, unsigned size, std::uint64_t value) {
        return descriptor.apply("+", Term::word(offset))
            .load({NumberType::Kind::Unsigned, size})
            .apply("==", Term::word(std::int64_t(value)));
    };
    return field.provided(
        has(kElementBytes, 8, sizeOfType(typeOf(type))).apply("&&", has(kRank, 1, childrenOf(type).size())),
        "array bounds optimised out");
}

/// The strides are those of Fortran.
std::vector<Dimension> dimensionsOf(Dwarf_Die type, const Term& array, const CodePoint& point,
                                    std::int64_t defaultLower) {
    std::vector<Dimension> dimensions;
    for (const Dwarf_Die range :
         tagOf(type) == DW_TAG_array_type ? childrenOf(type) : std::vector<Dwarf_Die>()) {
        if (tagOf(range) != DW_TAG_subrange_type) {
            throw Unsupported("an array has no fixed rank");
        }
        if (lacksBound(range, DW_AT_lower_bound, point) ||
            (defaultLower == 1 && dimensions.size() + 1 < childrenOf(type).size() &&
             lacksBound(range, DW_AT_upper_bound, point))) {
            throw Unsupported("the bounds of an array are optimised out at this line");
        }
        const auto property = [&](unsigned name) { return propertyOf(range, name, point, array); };
        Dimension one{property(DW_AT_lower_bound).value_or(Term::word(defaultLower)),
                      Term::failure("unknown array bounds")};
        if (const auto count = property(DW_AT_count)) {
            one.upper = count->apply("+", one.lower.apply("-", Term::word(1)));
        } else if (const auto upper = property(DW_AT_upper_bound);
                   upper && !lacksBound(range, DW_AT_upper_bound, point)) {
            one.upper = ifDescriptorIsComplete(*upper, type, array);
        } else if (upper && defaultLower == 0) {
            one.upper = *upper;
        }
        const auto stride = property(DW_AT_byte_stride);
        if (stride) {
            one.stride = ifDescriptorIsComplete(*stride, type, array);
        } else if (dimensions.empty()) {
            one.stride = Term::word(std::int64_t(sizeOfType(typeOf(type))));
        } else {
            one.stride = dimensions.back().stride.apply("*", dimensions.back().extent());
        }
        dimensions.push_back(one);
    }
    return dimensions;
}

/// A pointer of libstdc++'s std::vector.
Object vectorPointer(const Object& vector, std::string_view name) {
    const auto inner = nameOf(vector.type).starts_with("vector<") ? vector.member("_M_impl") : std::nullopt;
    const auto pointer = inner ? inner->member(name) : std::nullopt;
    if (!pointer || !pointer->isPointer()) {
        throw Unsupported("a class is no std::vector");
    }
    return *pointer;
}

} // namespace

Term asSubscript(const Term& number) {
    return number->type.isReal() ? Term::failure("a subscript is no integer") : number.convertedTo({});
}

Term Dimension::extent() const {
    return upper.apply("-", lower.apply("-", Term::word(1)));
}

Term Dimension::offsetOf(const Term& subscript) const {
    // The address of an element does not depend on the last upper bound, which may be unknown.
    return subscript.apply("-", lower)
        .provided(subscript.apply(">=", lower), kOutOfBounds)
        .provided(subscript.apply("<=", upper).orElse(Term::word(1)), kOutOfBounds)
        .apply("*", stride);
}

Term Object::value() const {
    const NumberType number = numberTypeOf(type);
    if (tagOf(type) == DW_TAG_enumeration_type) {
        // gdb derives the sign from the enumerators. It matters for large values, and in arithmetic.
        const bool isSigned = std::ranges::any_of(childrenOf(type), [](Dwarf_Die one) {
            return static_cast<std::int64_t>(constantOf(one, DW_AT_const_value).value_or(0)) < 0;
        });
        const auto base = debuginfo::plainTypeOf(type);
        return storage.load(
            base
                ? numberTypeOf(*base)
                : NumberType{isSigned ? NumberType::Kind::Signed : NumberType::Kind::Unsigned, number.bytes});
    }
    return storage.load(number);
}

bool Object::isPointer() const {
    return tagOf(type) == DW_TAG_pointer_type;
}

Object Object::target() const {
    if (!isPointer() && tagOf(type) != DW_TAG_reference_type && tagOf(type) != DW_TAG_rvalue_reference_type) {
        throw Unsupported("a value is no pointer");
    }
    return {typeOf(type), {storage.load({})}};
}

std::optional<Object> Object::member(std::string_view name) const {
    const int tag = tagOf(type);
    if ((tag != DW_TAG_structure_type && tag != DW_TAG_class_type && tag != DW_TAG_union_type) ||
        attributeOf(type, DW_AT_declaration)) {
        throw Unsupported("a value has no known members");
    }
    const auto part = [this](Dwarf_Die field) {
        const auto offset = constantOf(field, DW_AT_data_member_location);
        if (attributeOf(field, DW_AT_bit_size) || (!offset && tagOf(type) != DW_TAG_union_type)) {
            throw Unsupported("a member has no fixed offset");
        }
        return Object{typeOf(field), storage.plus(Term::word(std::int64_t(offset.value_or(0))))};
    };
    const std::vector<Dwarf_Die> fields = childrenOf(type);
    if (names::isClassContainer(type) && !name.starts_with('_') && !fields.empty()) {
        return part(fields[0]).target().member(name);
    }
    for (const Dwarf_Die field : fields) {
        if ((tagOf(field) == DW_TAG_member || tagOf(field) == DW_TAG_variable) && nameOf(field) == name) {
            return part(field);
        }
    }
    for (const Dwarf_Die field : fields) {
        if (tagOf(field) == DW_TAG_inheritance || (tagOf(field) == DW_TAG_member && nameOf(field).empty())) {
            if (auto found = part(field).member(name)) {
                return found;
            }
        }
    }
    const auto parent = names::parentComponentOf(type);
    return parent ? part(*parent).member(name) : std::nullopt;
}

Object Object::element(const Term& index, const CodePoint& point) const {
    if (const auto elements = nameOf(type).starts_with("array<") ? member("_M_elems") : std::nullopt) {
        return elements->element(index, point);
    }
    const Term position = asSubscript(index);
    if (!isPointer() && tagOf(type) != DW_TAG_array_type) {
        return vectorPointer(*this, "_M_start")
            .element(position.provided(position.apply("<", size()), kOutOfBounds), point);
    }
    Object first = isPointer() ? target() : Object{type, storage, usedDimensions + 1};
    const std::vector<Dimension> all = dimensionsOf(first.type, {}, point, 0);
    Term stride = Term::word(std::int64_t(sizeOfType(all.empty() ? first.type : typeOf(first.type))));
    for (std::size_t i = first.usedDimensions; i < all.size(); ++i) {
        stride = stride.apply("*", all[i].extent());
    }
    first.storage = first.storage.plus(position.apply("*", stride));
    return !all.empty() && first.usedDimensions >= all.size() ? Object{typeOf(first.type), first.storage}
                                                              : first;
}

FortranArray Object::fortranArray(const CodePoint& point) const {
    if (tagOf(type) != DW_TAG_array_type) {
        throw Unsupported("a value is no array");
    }
    const auto property = [&](unsigned name) { return propertyOf(type, name, point, storage.address); };
    // Without its type name, GCC 12 destroys the inner object twice if dimensionsOf() throws.
    FortranArray array{Object{typeOf(type), storage}, dimensionsOf(type, storage.address, point, 1)};
    if (const auto data = property(DW_AT_data_location)) {
        const Term exists =
            property(DW_AT_allocated).value_or(property(DW_AT_associated).value_or(Term::word(1)));
        array.first.storage = {data->provided(exists, "not allocated")};
        array.exists = exists;
    }
    return array;
}

Term Object::size() const {
    const Object start = vectorPointer(*this, "_M_start");
    const std::uint64_t unit = sizeOfType(start.target().type);
    const Term bytes = vectorPointer(*this, "_M_finish").value().apply("-", start.value()).convertedTo({});
    // A division is slow.
    const Term count = std::has_single_bit(unit) ? bytes.apply(">>", Term::word(std::countr_zero(unit)))
                                                 : bytes.apply("/", Term::word(std::int64_t(unit)));
    return count.convertedTo({NumberType::Kind::Unsigned});
}

std::size_t Object::dimensions() const {
    if (tagOf(type) == DW_TAG_array_type) {
        return childrenOf(type).size() - usedDimensions;
    }
    return nameOf(type).starts_with("vector<") || nameOf(type).starts_with("array<") ? 1 : 0;
}

Term Object::length(const CodePoint& point) const {
    if (const auto elements = nameOf(type).starts_with("array<") ? member("_M_elems") : std::nullopt) {
        return elements->length(point);
    }
    if (isPointer()) {
        throw Unsupported("a pointer has no length; give a range, as in p[0:n]");
    }
    if (tagOf(type) != DW_TAG_array_type) {
        return size();
    }
    return dimensionsOf(type, {}, point, 0).at(usedDimensions).extent();
}

} // namespace stopline::expression
