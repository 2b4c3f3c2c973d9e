#include "replay/seeker/mechanisms/expression/classes.h"

#include "gdbmi/source/brackets.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::expression {

namespace {

constexpr int kDeepestClass = 64;

std::optional<Dwarf_Die> findInNamespaces(Dwarf_Die scope, const std::function<bool(Dwarf_Die)>& accepts,
                                          int depth) {
    for (const Dwarf_Die child : depth < kDeepestClass ? childrenOf(scope) : names::Entries()) {
        if (tagOf(child) == DW_TAG_namespace) {
            if (const auto found = findInNamespaces(child, accepts, depth + 1)) {
                return found;
            }
        } else if (accepts(child)) {
            return child;
        }
    }
    return std::nullopt;
}

bool isOnlyDeclared(Dwarf_Die type) {
    return dwarf_hasattr(&type, DW_AT_declaration) != 0;
}

std::optional<Dwarf_Die> definitionOfClass(Dwarf_Die type) {
    if (!isOnlyDeclared(type)) {
        return type;
    }
    const std::string name = names::qualifiedNameOf(type);
    return findInProgram(type, [&](Dwarf_Die other) {
        return names::isClass(other) && nameOf(other) == nameOf(type) && !isOnlyDeclared(other) &&
               names::qualifiedNameOf(other) == name;
    });
}

bool visitLineage(const Object& object, const std::function<bool(const Object&)>& visit, int depth) {
    const auto type =
        names::isClass(object.type) && depth < kDeepestClass ? definitionOfClass(object.type) : std::nullopt;
    if (!type) {
        return false;
    }
    return visit({*type, object.storage}) || std::ranges::any_of(childrenOf(*type), [&](Dwarf_Die base) {
               const auto offset = tagOf(base) == DW_TAG_inheritance // a virtual one has no fixed offset
                                       ? constantOf(base, DW_AT_data_member_location)
                                       : std::nullopt;
               return offset &&
                      visitLineage({typeOf(base), object.storage.plus(Term::word(std::int64_t(*offset)))},
                                   visit, depth + 1);
           });
}

/// The member may lie in an anonymous union or structure.
bool declaresMember(Dwarf_Die type, std::string_view name, int depth = 0) {
    return depth < kDeepestClass && std::ranges::any_of(childrenOf(type), [&](Dwarf_Die field) {
               const bool isData = tagOf(field) == DW_TAG_member || tagOf(field) == DW_TAG_variable;
               return isData && (nameOf(field).empty() ? declaresMember(typeOf(field), name, depth + 1)
                                                       : nameOf(field) == name);
           });
}

} // namespace

bool isReference(Dwarf_Die type) {
    return tagOf(type) == DW_TAG_reference_type || tagOf(type) == DW_TAG_rvalue_reference_type;
}

bool isSameType(Dwarf_Die one, Dwarf_Die other) {
    if (one.addr == other.addr) {
        return true;
    }
    if (tagOf(one) == DW_TAG_pointer_type && tagOf(other) == DW_TAG_pointer_type) {
        const auto first = debuginfo::plainTypeOf(one);
        const auto second = debuginfo::plainTypeOf(other);
        return first && second && isSameType(*first, *second);
    }
    return !nameOf(one).empty() && nameOf(one) == nameOf(other) &&
           (tagOf(one) == DW_TAG_base_type || names::qualifiedNameOf(one) == names::qualifiedNameOf(other));
}

bool isClassNamed(Dwarf_Die type, std::string_view name) {
    const auto stemOf = [](std::string_view whole) { return whole.substr(0, whole.find('<')); };
    // The scopes take longer to find.
    return stemOf(nameOf(type)) == name.substr(name.rfind(':') + 1) &&
           stemOf(names::qualifiedNameOf(type)) == name;
}

bool isVectorOrArray(Dwarf_Die type) {
    return isClassNamed(type, "std::vector") || isClassNamed(type, "std::__debug::vector") ||
           isClassNamed(type, "std::array");
}

std::vector<std::string_view> templateArgumentsOf(std::string_view name) {
    std::vector<std::string_view> arguments;
    int depth = 0;
    for (std::size_t i = 0, start = 0; i < name.size(); ++i) {
        const int change = source::depthChange(name[i], "<>()[]");
        if (depth == 1 && (name[i] == ',' || change < 0)) {
            std::string_view one = name.substr(start, i - start);
            one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
            if (!one.empty()) {
                arguments.push_back(one.substr(0, one.find_last_not_of(' ') + 1));
            }
        }
        if ((depth == 0 && change > 0) || (depth == 1 && name[i] == ',')) {
            start = i + 1;
        }
        depth += change;
    }
    return arguments;
}

std::optional<Dwarf_Die> findInProgram(Dwarf_Die near, const std::function<bool(Dwarf_Die)>& accepts) {
    const Dwarf_Die own = names::unitOf(near);
    std::optional<Dwarf_Die> found = findInNamespaces(own, accepts, 0);
    for (const Dwarf_Die unit : found ? names::Entries() : debuginfo::unitsOf(dwarf_cu_getdwarf(near.cu))) {
        if (!found && unit.addr != own.addr) {
            found = findInNamespaces(unit, accepts, 0);
        }
    }
    return found;
}

Object followed(const Object& object) {
    return isReference(object.type) ? object.target() : object;
}

bool findInLineage(const Object& object, const std::function<bool(const Object&)>& visit) {
    return visitLineage(object, visit, 0);
}

std::optional<Object> memberOf(const Object& object, std::string_view name) {
    if (!names::isClass(object.type)) {
        throw Unsupported("a value has no known members");
    }
    std::optional<Object> found;
    findInLineage(object, [&](const Object& part) {
        found = declaresMember(part.type, name) ? part.member(name) : std::nullopt;
        return found.has_value();
    });
    return found;
}

std::optional<Object> ownedPointerOf(const Object& object) {
    if (isClassNamed(object.type, "std::shared_ptr")) {
        return memberOf(object, "_M_ptr");
    }
    const auto holder =
        isClassNamed(object.type, "std::unique_ptr") ? memberOf(object, "_M_t") : std::nullopt;
    const auto tuple = holder ? memberOf(*holder, "_M_t") : std::nullopt;
    std::optional<Object> pointer;
    if (tuple) {
        findInLineage(*tuple, [&pointer](const Object& part) {
            if (nameOf(part.type).starts_with("_Head_base<0")) {
                pointer = part.member("_M_head_impl");
            }
            return pointer.has_value();
        });
    }
    return pointer && pointer->isPointer() ? pointer : std::nullopt;
}

} // namespace stopline::expression
