#include "replay/seeker/mechanisms/expression/operands.h"

#include "replay/seeker/mechanisms/expression/classes.h"

#include <dwarf.h>

namespace stopline::expression {

namespace {

Object temporaryOf(Dwarf_Die type, const Term& value) {
    StorageTerm storage;
    storage.pieces.push_back({.offset = 0, .bytes = std::int64_t(sizeOfType(type)), .value = value});
    return {type, storage};
}

Term addressInMemory(const Object& object) {
    return object.storage.pieces.empty() ? object.storage.address
                                         : throw Unsupported("it takes the address of a value in a register");
}

void noteIndexedMemory(const Object& array, const Scope& scope) {
    const Object first = array.element(Term::word(0), scope.point);
    Term bytes = Term::failure("the length is unknown");
    if (!array.isPointer() && first.usedDimensions == 0) {
        bytes = array.length(scope.point)
                    .convertedTo({})
                    .apply("*", Term::word(std::int64_t(sizeOfType(first.type))));
    } else if (!array.isPointer() && array.usedDimensions == 0) {
        bytes = Term::word(std::int64_t(sizeOfType(array.type)));
    }
    *scope.indexed = IndexedMemory{.start = first.storage.address, .bytes = bytes};
}

/// Returns the object or its base class, if one of them has the type.
std::optional<Object> partOfType(const Object& object, Dwarf_Die type) {
    std::optional<Object> found;
    const auto fits = [&](const Object& part) {
        if (part.usedDimensions == 0 && isSameType(part.type, type)) {
            found = part;
        }
        return found.has_value();
    };
    return fits(object) || findInLineage(object, fits) ? found : std::nullopt;
}

} // namespace

CastType CastType::of(Dwarf_Die type) {
    const auto base = tagOf(type) == DW_TAG_enumeration_type ? debuginfo::plainTypeOf(type) : std::nullopt;
    return {.number = numberTypeOf(base.value_or(type)),
            .isBool = constantOf(type, DW_AT_encoding) == DW_ATE_boolean};
}

Term CastType::convert(const Term& value) const {
    return (isBool ? value.truth() : value).convertedTo(number);
}

bool isNumberType(Dwarf_Die type) {
    return tagOf(type) == DW_TAG_base_type || tagOf(type) == DW_TAG_enumeration_type;
}

bool isPointerOrArray(const Operand& operand) {
    return operand.object && (operand.isAddress || operand.object->isPointer() ||
                              tagOf(operand.object->type) == DW_TAG_array_type);
}

bool hasOwnSubscripts(const Object& object) {
    return names::isClass(object.type) && !isVectorOrArray(object.type) && !ownedPointerOf(object);
}

Term operandValue(const Operand& operand, bool allowsPointer) {
    if (!operand.object) {
        return operand.number;
    }
    if ((operand.isAddress || operand.object->isPointer()) && !allowsPointer) {
        throw Unsupported("arithmetic on a pointer");
    }
    return operand.isAddress ? addressInMemory(*operand.object) : operand.object->value();
}

Object operandObject(const Operand& operand) {
    return operand.object && !operand.isAddress ? *operand.object
                                                : throw Unsupported("a computed value has no place");
}

Object elementOf(const Operand& array, const Term& index, const Scope& scope) {
    const Object& object = array.object.value();
    if (array.isAddress) {
        if (object.usedDimensions != 0) {
            throw Unsupported("it computes with the address of a row");
        }
        return index.integer() == 0
                   ? object
                   : Object{object.type, object.storage.plus(asSubscript(index).apply(
                                             "*", Term::word(std::int64_t(sizeOfType(object.type)))))};
    }
    const Object whole = scope.readsAccessors ? ownedPointerOf(object).value_or(object) : object;
    if (whole.isPointer() && index.integer() == 0) { // the size of its target may be unknown
        return whole.target();
    }
    if (scope.indexed != nullptr && !*scope.indexed && index->varies) {
        noteIndexedMemory(whole, scope);
    }
    // `print` also reads beyond the end of a vector, as it does with an array.
    if (scope.supplied != nullptr && scope.call == nullptr && isClassNamed(whole.type, "std::vector")) {
        const auto parts = whole.member("_M_impl");
        if (const auto start = parts ? parts->member("_M_start") : std::nullopt;
            start && start->isPointer()) {
            return start->element(index, scope.point);
        }
    }
    return whole.element(index, scope.point);
}

Object ownerOf(const Operand& operand, std::string_view member) {
    const Object& object = operand.object.value();
    if (operand.isAddress || object.isPointer()) {
        return operand.isAddress ? object : object.target();
    }
    const bool isOfHolder = member == "get" || member == "use_count" || member.starts_with("_M_");
    const std::optional<Object> pointer = isOfHolder ? std::nullopt : ownedPointerOf(object);
    return pointer ? pointer->target() : object;
}

Object initialised(Dwarf_Die type, const Operand& value, const Scope& scope) {
    type = isReference(type) ? typeOf(type) : type;
    if (const auto same = value.object && !value.isAddress ? partOfType(*value.object, type) : std::nullopt) {
        return *same;
    }
    if (isNumberType(type)) {
        const CastType cast = CastType::of(type);
        return temporaryOf(type, cast.convert(operandValue(value, cast.isBool)));
    }
    if (tagOf(type) == DW_TAG_pointer_type && isPointerOrArray(value)) {
        if (const auto target = partOfType(elementOf(value, Term::word(0), scope), typeOf(type))) {
            return temporaryOf(type, addressInMemory(*target));
        }
    }
    throw Unsupported("a value needs a conversion");
}

Operand providedThat(Operand operand, const Term& condition, const std::string& otherwise) {
    if (!operand.object) {
        return {.number = operand.number.provided(condition, otherwise)};
    }
    StorageTerm& storage = operand.object->storage;
    if (storage.pieces.empty()) {
        storage.address = storage.address.provided(condition, otherwise);
    }
    for (StorageTerm::Piece& piece : storage.pieces) {
        piece.value = piece.value.provided(condition, otherwise);
    }
    return operand;
}

Operand chosen(const Term& condition, const std::optional<Operand>& ifTrue,
               const std::optional<Operand>& ifFalse) {
    if (!ifTrue || !ifFalse) {
        return providedThat(ifTrue ? *ifTrue : ifFalse.value(),
                            ifTrue ? condition : condition.apply("==", Term::word(0)),
                            "the accessor returns no value for these arguments");
    }
    const std::optional<Object>& one = ifTrue->object;
    const std::optional<Object>& other = ifFalse->object;
    if (one && other && ifTrue->isAddress == ifFalse->isAddress && isSameType(one->type, other->type) &&
        one->usedDimensions == other->usedDimensions && one->storage.pieces.empty() &&
        other->storage.pieces.empty()) {
        const Term address = condition.select(one->storage.address, other->storage.address);
        return {.object = Object{one->type, {address}, one->usedDimensions}, .isAddress = ifTrue->isAddress};
    }
    const Term first = operandValue(*ifTrue);
    const Term second = operandValue(*ifFalse);
    return {.number = condition.select(first.convertedTo(commonType(first->type, second->type)), second)};
}

} // namespace stopline::expression
