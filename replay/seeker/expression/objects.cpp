#include "replay/seeker/expression/objects.h"

#include "replay/seeker/expression/syntax.h"

#include <algorithm>
#include <bit>
#include <dwarf.h>

namespace stopline::expression {

namespace {

/// One dimension of an array type.
struct Dimension {
    Property lower;
    Property upper;
    Property count;
    Property stride; ///< in bytes
    std::int64_t defaultLower;

    [[nodiscard]] std::int64_t first(const ThreadView& thread, std::uint64_t array) const {
        return lower ? lower(thread, array) : defaultLower;
    }
    [[nodiscard]] std::int64_t extent(const ThreadView& thread, std::uint64_t array) const {
        if (!upper && !count) {
            throw NoValue("unknown array bounds");
        }
        return count ? count(thread, array) : upper(thread, array) - first(thread, array) + 1;
    }
    [[nodiscard]] bool excludes(std::int64_t position, const ThreadView& thread, std::uint64_t array) const {
        try {
            return position < 0 || position >= extent(thread, array);
        } catch (const NoValue&) { // the address of an element does not depend on the last upper bound
            return false;
        }
    }

    [[nodiscard]] Term firstTerm(const Term& array) const {
        return lower ? lower.term(array) : Term::word(defaultLower);
    }
    [[nodiscard]] Term extentTerm(const Term& array) const {
        return count   ? count.term(array)
               : upper ? upper.term(array).apply("-", firstTerm(array).apply("-", Term::word(1)))
                       : Term::missing(Term::kOptimisedOut);
    }
    /// The distance from the first element. gdb checks the upper bound only if it knows one.
    [[nodiscard]] Term positionTerm(const Term& index, const Term& array) const {
        const Term position = index.apply("-", firstTerm(array));
        const Term last = count   ? firstTerm(array).apply("+", count.term(array)).apply("-", Term::word(1))
                          : upper ? upper.term(array)
                                  : Term::missing(Term::kOptimisedOut);
        const Term above = index.apply(">=", firstTerm(array));
        return position.provided(
            last->text == Term::kOptimisedOut ? above : above.apply("&&", index.apply("<=", last)));
    }
};

/// A bound is a hidden variable that has no value at this point. gdb's helpers know other ways to it.
bool lacksBound(Dwarf_Die range, unsigned name, const CodePoint& point) {
    const auto variable = referenceOf(range, name);
    if (!variable || attributeOf(*variable, DW_AT_const_value)) {
        return false;
    }
    auto location = attributeOf(*variable, DW_AT_location);
    Dwarf_Op* operations = nullptr;
    std::size_t count = 0;
    // That of an array in an OpenMP region lies in the frame of the procedure around it.
    return !location || nameOf(point.function).find("._omp_fn.") != std::string_view::npos ||
           dwarf_getlocation_addr(&*location, point.address - point.bias, &operations, &count, 1) != 1;
}

/// gfortran omits the stores to those fields of a descriptor that no code reads, such as these two.
Property ifDescriptorIsComplete(Property property, Dwarf_Die type) {
    constexpr std::uint64_t kElementBytes = 16;
    constexpr std::uint64_t kRank = 28;
    Dwarf_Die unit;
    auto producer = dwarf_diecu(&type, &unit, nullptr, nullptr) != nullptr ? attributeOf(unit, DW_AT_producer)
                                                                           : std::nullopt;
    const char* text = producer ? dwarf_formstring(&*producer) : nullptr;
    if (!property || !attributeOf(type, DW_AT_data_location) || text == nullptr ||
        !std::string_view(text).starts_with("GNU") ||
        std::string_view(text).find(" -O") == std::string_view::npos) {
        return property;
    }
    const std::uint64_t bytes = sizeOfType(typeOf(type));
    const std::size_t rank = childrenOf(type).size();
    const auto term = [=](const Term& array) {
        const auto has = [&](std::uint64_t offset, unsigned size, std::uint64_t value) {
            return array.apply("+", Term::word(std::int64_t(offset)))
                .load({NumberType::Kind::Unsigned, size})
                .apply("==", Term::word(std::int64_t(value)));
        };
        return property.term(array).provided(has(kElementBytes, 8, bytes).apply("&&", has(kRank, 1, rank)));
    };
    return {[property, bytes, rank](const ThreadView& thread, std::uint64_t array) {
                const auto field = [&](std::uint64_t offset, unsigned size) {
                    return static_cast<std::uint64_t>(
                        Place{array + offset}.load(thread, {NumberType::Kind::Unsigned, size}).integer);
                };
                return array != 0 && field(kElementBytes, 8) == bytes && field(kRank, 1) == rank
                           ? property(thread, array)
                           : throw NoValue("array bounds optimised out");
            },
            term};
}

std::vector<Dimension> dimensionsOf(Dwarf_Die type, const CodePoint& point, std::int64_t defaultLower) {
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
        dimensions.push_back({propertyOf(range, DW_AT_lower_bound, point),
                              ifDescriptorIsComplete(propertyOf(range, DW_AT_upper_bound, point), type),
                              propertyOf(range, DW_AT_count, point),
                              ifDescriptorIsComplete(propertyOf(range, DW_AT_byte_stride, point), type),
                              defaultLower});
    }
    return dimensions;
}

std::int64_t indexValue(const Evaluator& index, const ThreadView& thread) {
    const Number number = index(thread);
    return number.type.isReal() ? throw NoValue("a subscript is no integer") : number.integer;
}

Term indexTerm(const Evaluator& index) {
    return index.term.convertedTo({});
}

PlaceTerm fortranElementTerm(const PlaceTerm& whole, const std::vector<Dimension>& dimensions,
                             const std::vector<Evaluator>& indices, const Property& data, Term stride) {
    const Term& array = whole.address;
    PlaceTerm place = data ? PlaceTerm{data.term(array)} : whole;
    for (std::size_t i = 0; i < indices.size(); ++i) {
        stride = dimensions[i].stride ? dimensions[i].stride.term(array)
                 : i > 0              ? stride.apply("*", dimensions[i - 1].extentTerm(array))
                                      : stride;
        place = place.plus(dimensions[i].positionTerm(indexTerm(indices[i]), array).apply("*", stride));
    }
    return place;
}

/// Wild subscripts must not overflow.
std::int64_t wrappingProduct(std::int64_t one, std::int64_t other) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(one) * static_cast<std::uint64_t>(other));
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

Evaluator Object::value() const {
    const NumberType number = numberTypeOf(type);
    Term term = locate.term.load(number);
    if (tagOf(type) == DW_TAG_enumeration_type) {
        // gdb derives the sign from the enumerators. It matters for large values, and in arithmetic.
        const bool isSigned = std::ranges::any_of(childrenOf(type), [](Dwarf_Die one) {
            return static_cast<std::int64_t>(constantOf(one, DW_AT_const_value).value_or(0)) < 0;
        });
        const auto base = debuginfo::plainTypeOf(type);
        term = locate.term.load(
            base
                ? numberTypeOf(*base)
                : NumberType{isSigned ? NumberType::Kind::Signed : NumberType::Kind::Unsigned, number.bytes});
    }
    return {
        [locator = locate, number](const ThreadView& thread) { return locator(thread).load(thread, number); },
        term};
}

bool Object::isPointer() const {
    return tagOf(type) == DW_TAG_pointer_type;
}

Object Object::target() const {
    if (!isPointer() && tagOf(type) != DW_TAG_reference_type && tagOf(type) != DW_TAG_rvalue_reference_type) {
        throw Unsupported("a value is no pointer");
    }
    const auto follow = [pointer = locate](const ThreadView& thread) {
        return Place{static_cast<std::uint64_t>(pointer(thread).load(thread, {}).integer)};
    };
    return {typeOf(type), {follow, {locate.term.load({})}}};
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
        const auto distance = static_cast<std::int64_t>(offset.value_or(0));
        return Object{
            typeOf(field),
            {[whole = locate, distance](const ThreadView& thread) { return whole(thread).plus(distance); },
             locate.term.plus(Term::word(distance))}};
    };
    const std::vector<Dwarf_Die> fields = childrenOf(type);
    for (const Dwarf_Die field : fields) {
        if (tagOf(field) == DW_TAG_member && nameOf(field) == name) {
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
    return std::nullopt;
}

Object Object::element(const Evaluator& index, const CodePoint& point) const {
    if (const auto elements = nameOf(type).starts_with("array<") ? member("_M_elems") : std::nullopt) {
        return elements->element(index, point);
    }
    if (!isPointer() && tagOf(type) != DW_TAG_array_type) {
        Evaluator checked = [index, count = size()](const ThreadView& thread) {
            const std::int64_t position = indexValue(index, thread);
            return position >= 0 && position < count(thread).integer
                       ? Number::ofInteger(position)
                       : throw NoValue("subscript out of bounds");
        };
        checked.term = indexTerm(index).provided(indexTerm(index).apply("<", size().term));
        return vectorPointer(*this, "_M_start").element(checked, point);
    }
    // The result, and then its place.
    Object result = isPointer() ? target() : Object{type, locate, usedDimensions + 1};
    std::vector<Dimension> inner = dimensionsOf(result.type, point, 0);
    inner.erase(inner.begin(),
                inner.begin() + std::min<std::ptrdiff_t>(std::ssize(inner), result.usedDimensions));
    const bool inArray = tagOf(result.type) == DW_TAG_array_type;
    const auto unit = static_cast<std::int64_t>(sizeOfType(inArray ? typeOf(result.type) : result.type));
    if (inArray && inner.empty()) {
        result = {typeOf(result.type), result.locate};
    }
    Term strideTerm = Term::word(unit);
    for (const Dimension& dimension : inner) {
        strideTerm = strideTerm.apply("*", dimension.extentTerm({}));
    }
    const PlaceTerm term = result.locate.term.plus(indexTerm(index).apply("*", strideTerm));
    result.locate = [start = result.locate, index, inner, unit](const ThreadView& thread) {
        std::int64_t stride = unit;
        for (const Dimension& dimension : inner) {
            stride = wrappingProduct(stride, dimension.extent(thread, 0));
        }
        return start(thread).plus(wrappingProduct(indexValue(index, thread), stride));
    };
    result.locate.term = term;
    return result;
}

Object Object::fortranElement(const std::vector<Evaluator>& indices, const CodePoint& point) const {
    const std::vector<Dimension> dimensions = dimensionsOf(type, point, 1);
    if (dimensions.empty() || dimensions.size() != indices.size()) {
        throw Unsupported("an array has another rank");
    }
    const Property allocated = propertyOf(type, DW_AT_allocated, point);
    const Property exists = allocated ? allocated : propertyOf(type, DW_AT_associated, point);
    const Property data = propertyOf(type, DW_AT_data_location, point);
    const auto unit = static_cast<std::int64_t>(sizeOfType(typeOf(type)));
    PlaceTerm term = fortranElementTerm(locate.term, dimensions, indices, data, Term::word(unit));
    if (exists) {
        term = {term.address.provided(exists.term(locate.term.address))};
    }
    const auto find = [=, descriptor = locate](const ThreadView& thread) {
        const Place whole = descriptor(thread);
        const std::uint64_t array = whole.address.value_or(0);
        if (exists && exists(thread, array) == 0) {
            throw NoValue("not allocated");
        }
        Place place = data ? Place{static_cast<std::uint64_t>(data(thread, array))} : whole;
        std::int64_t stride = unit;
        for (std::size_t i = 0; i < indices.size(); ++i) {
            const Dimension& dimension = dimensions[i];
            stride = dimension.stride ? dimension.stride(thread, array)
                     : i > 0          ? wrappingProduct(stride, dimensions[i - 1].extent(thread, array))
                                      : stride;
            const std::int64_t position = indexValue(indices[i], thread) - dimension.first(thread, array);
            if (dimension.excludes(position, thread, array)) {
                throw NoValue("subscript out of bounds");
            }
            place = place.plus(wrappingProduct(position, stride));
        }
        return place;
    };
    return {typeOf(type), {find, term}};
}

Evaluator Object::size() const {
    const Object start = vectorPointer(*this, "_M_start");
    const auto unit = static_cast<std::int64_t>(sizeOfType(start.target().type));
    const Evaluator begin = start.value();
    const Evaluator end = vectorPointer(*this, "_M_finish").value();
    const Term bytes = end.term.apply("-", begin.term).convertedTo({});
    const auto size = static_cast<std::uint64_t>(unit); // a division is slow
    const Term count = std::has_single_bit(size) ? bytes.apply(">>", Term::word(std::countr_zero(size)))
                                                 : bytes.apply("/", Term::word(unit));
    return {[begin, end, unit](const ThreadView& thread) {
                return apply("/", apply("-", end(thread), begin(thread)), Number::ofInteger(unit));
            },
            count.convertedTo({NumberType::Kind::Unsigned})};
}

std::size_t Object::dimensions() const {
    if (tagOf(type) == DW_TAG_array_type) {
        return childrenOf(type).size() - usedDimensions;
    }
    return nameOf(type).starts_with("vector<") || nameOf(type).starts_with("array<") ? 1 : 0;
}

Evaluator Object::length(const CodePoint& point) const {
    if (const auto elements = nameOf(type).starts_with("array<") ? member("_M_elems") : std::nullopt) {
        return elements->length(point);
    }
    if (isPointer()) {
        throw Unsupported("a pointer has no length; give a range, as in p[0:n]");
    }
    if (tagOf(type) != DW_TAG_array_type) {
        return size();
    }
    return [dimension = dimensionsOf(type, point, 0).at(usedDimensions)](const ThreadView& thread) {
        return Number::ofInteger(dimension.extent(thread, 0));
    };
}

Evaluator Object::fortranBound(std::size_t dimension, bool upper, const CodePoint& point) const {
    const std::vector<Dimension> all = dimensionsOf(type, point, 1);
    if (dimension >= all.size()) {
        throw Unsupported("an array has another rank");
    }
    const Property allocated = propertyOf(type, DW_AT_allocated, point);
    return [upper, own = all[dimension], descriptor = locate,
            exists =
                allocated ? allocated : propertyOf(type, DW_AT_associated, point)](const ThreadView& thread) {
        const std::uint64_t array = descriptor(thread).address.value_or(0);
        if (exists && exists(thread, array) == 0) {
            throw NoValue("not allocated");
        }
        return Number::ofInteger(own.first(thread, array) + (upper ? own.extent(thread, array) - 1 : 0));
    };
}

} // namespace stopline::expression
