#include "gdbmi/debuginfo/dwarf_variables.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/dies.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/locations.h"
#include "gdbmi/debuginfo/struct_members.h"

#include <dwarf.h>

#include <algorithm>
#include <optional>

namespace stopline::debuginfo {

namespace {

constexpr int kDeepestScope = 64;

template <typename Visit>
void forEachChild(Dwarf_Die parent, Visit visit) {
    Dwarf_Die child;
    for (int end = dwarf_child(&parent, &child); end == 0; end = dwarf_siblingof(&child, &child)) {
        visit(child);
    }
}

std::string dieName(Dwarf_Die die) {
    const char* name = dwarf_diename(&die);
    return name != nullptr ? name : "";
}

/// Replaces a DIE by its type, without typedefs and qualifiers.
bool moveToType(Dwarf_Die& die) {
    Dwarf_Attribute attribute;
    return dwarf_formref_die(dwarf_attr_integrate(&die, DW_AT_type, &attribute), &die) != nullptr &&
           dwarf_peel_type(&die, &die) == 0;
}

/// A Fortran allocatable or array pointer. Its first word is the address of the data.
bool isDescriptor(Dwarf_Die type) {
    return dwarf_hasattr(&type, DW_AT_data_location) != 0;
}

/// 0 if it is not fixed.
std::uint64_t storedBytes(Dwarf_Die type) {
    Dwarf_Word bytes = 0;
    if (isDescriptor(type)) {
        return sizeof(std::uint64_t);
    }
    return dwarf_aggregate_size(&type, &bytes) == 0 ? bytes : 0;
}

std::optional<ProgramVariable> describeVariable(Dwarf_Die die, std::uint64_t address) {
    ProgramVariable variable;
    variable.name = dieName(die);
    variable.address = address;
    variable.parameter = dwarf_tag(&die) == DW_TAG_formal_parameter;
    Dwarf_Die unit;
    variable.fortran = dwarf_diecu(&die, &unit, nullptr, nullptr) != nullptr && isFortranUnit(&unit);
    if (variable.name.empty() || !moveToType(die) || isDescriptor(die)) {
        return std::nullopt;
    }
    variable.bytes = storedBytes(die);
    describeElements(die, variable);
    return variable;
}

/// The type to which the word at `offset` in an object points; nothing for `void*`. `name` gets the members
/// on the way, except those of the standard library.
std::optional<Dwarf_Die> pointeeAt(Dwarf_Die type, std::uint64_t offset, std::string& name, int depth = 0) {
    const int tag = dwarf_tag(&type);
    if (depth == kDeepestScope || offset >= storedBytes(type)) {
        return std::nullopt;
    }
    if (tag == DW_TAG_pointer_type || tag == DW_TAG_reference_type || isDescriptor(type)) {
        return offset == 0 && moveToType(type) ? std::optional(type) : std::nullopt;
    }
    if (tag == DW_TAG_array_type) {
        return moveToType(type) && storedBytes(type) > 0
                   ? pointeeAt(type, offset % storedBytes(type), name, depth + 1)
                   : std::nullopt;
    }
    std::optional<Dwarf_Die> found;
    forEachChild(type, [&](Dwarf_Die member) {
        Dwarf_Attribute attribute;
        Dwarf_Word start = 0;
        const std::string own = dieName(member);
        std::string longer = own.empty() || own[0] == '_' ? name : name + '.' + own;
        if (!found &&
            dwarf_formudata(dwarf_attr(&member, DW_AT_data_member_location, &attribute), &start) == 0 &&
            start <= offset && moveToType(member)) {
            found = pointeeAt(member, offset - start, longer, depth + 1);
            name = found ? longer : name;
        }
    });
    return found;
}

/// What the pointer at `offset` in a variable points to. Without an offset, the variable is what it points
/// to.
std::optional<ProgramVariable> describeTarget(Dwarf_Die die, std::optional<std::uint64_t> offset,
                                              const trace::BufferPlace& place) {
    ProgramVariable variable;
    variable.name = dieName(die);
    std::optional<Dwarf_Die> target;
    if (!variable.name.empty() && moveToType(die)) {
        if (offset) {
            target = pointeeAt(die, *offset, variable.name);
        } else if (!isDescriptor(die)) {
            target = die;
        }
    }
    if (target && place.inTarget != 0) {
        // The pointer may lead to an array of pointers.
        const bool list = dwarf_tag(&*target) == DW_TAG_pointer_type;
        target = pointeeAt(*target, list ? 0 : place.inTarget - 1, variable.name);
    }
    if (!target) {
        return std::nullopt;
    }
    describeElements(*target, variable);
    return variable;
}

bool isPointerPlace(const trace::BufferPlace& place) {
    return place.use == trace::PlaceUse::Pointer;
}

/// 0 unless it is the frame pointer or the stack pointer.
std::uint64_t frameRegister(std::uint64_t number, const trace::BufferPlace& place) {
    if (number == processor::kFramePointer) {
        return place.framePointer;
    }
    return number == processor::kSp ? place.stackPointer : 0;
}

/// 0 if it is no address in the frame.
std::uint64_t addressInFrame(const Anchor& at, const trace::BufferPlace& place, std::uint64_t frameBase) {
    std::uint64_t base = 0;
    if (at.kind == Anchor::Kind::FromFrameBase) {
        base = frameBase;
    } else if (at.kind == Anchor::Kind::FromFrameAddress) {
        base = place.frameAddress;
    } else if (at.kind == Anchor::Kind::FromRegister) {
        base = frameRegister(at.number, place);
    }
    return base != 0 ? base + at.offset : 0;
}

/// Returns 0 unless it follows from the frame address, the frame pointer or the stack pointer.
std::uint64_t frameBaseOf(Dwarf_Die function, const trace::BufferPlace& place) {
    const Anchor base = LocationExpression::at(attributeOf(function, DW_AT_frame_base), place.code).direct();
    return base.kind == Anchor::Kind::Register ? frameRegister(base.number, place)
                                               : addressInFrame(base, place, 0);
}

std::optional<ProgramVariable> localPointer(Dwarf_Die die, const trace::BufferPlace& place,
                                            std::uint64_t frameBase) {
    const LocationExpression location = ownLocationOf(die, place.code);
    const Anchor at = location.direct();
    if (place.inRegister != 0) {
        const unsigned number = place.inRegister - 1U;
        if (location.anchor(0).isRegister(number)) { // also as the first piece of a struct
            return describeTarget(die, 0, place);
        }
        return at.isFrom(number) && at.offset == 0 ? describeTarget(die, std::nullopt, place) : std::nullopt;
    }
    if (const std::uint64_t address = addressInFrame(at, place, frameBase); address != 0) {
        return describeTarget(die, place.address - address, place);
    }
    const std::uint64_t dummyArgument = addressInFrame(location.indirect(), place, frameBase);
    return dummyArgument != 0 && dummyArgument == place.address ? describeTarget(die, std::nullopt, place)
                                                                : std::nullopt;
}

/// The line at which a scope calls the inlined function with this code; 0 if there is none.
std::uint64_t inlinedCallLine(Dwarf_Die scope, std::uint64_t code) {
    for (Dwarf_Die child : childrenOf(scope)) {
        const int tag = tagOf(child);
        if ((tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) &&
            dwarf_haspc(&child, code) > 0) {
            return tag == DW_TAG_lexical_block ? inlinedCallLine(child, code)
                                               : constantOf(child, DW_AT_call_line).value_or(0);
        }
    }
    return 0;
}

/// Until a variable of C or C++ is declared, the compiler can lend its memory to inlined calls.
bool isDeclaredLater(Dwarf_Die variable, Dwarf_Die scope, std::uint64_t code) {
    const std::uint64_t line = inlinedCallLine(scope, code);
    return line != 0 && constantOf(variable, DW_AT_decl_line).value_or(0) > line;
}

void collectLocals(Dwarf_Die scope, const trace::BufferPlace& place, std::uint64_t frameBase, int depth,
                   std::vector<ProgramVariable>& found) {
    forEachChild(scope, [&](Dwarf_Die child) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) {
            if (depth < kDeepestScope && dwarf_haspc(&child, place.code) > 0) {
                collectLocals(child, place, frameBase, depth + 1, found);
            }
        } else if (isPointerPlace(place)) {
            if (const auto target = localPointer(child, place, frameBase)) {
                found.push_back(*target);
            }
        } else {
            const Anchor at = ownLocationOf(child, place.code).direct();
            const std::uint64_t address = addressInFrame(at, place, frameBase);
            // A Fortran dummy argument may be declared smaller than the array that it stands for.
            const bool byReference =
                tag == DW_TAG_formal_parameter && (depth > 0 || at.kind != Anchor::Kind::FromFrameBase);
            const auto variable =
                address != 0 && !byReference ? describeVariable(child, address) : std::nullopt;
            if (variable && place.address - variable->address < variable->bytes &&
                (variable->fortran || !isDeclaredLater(child, scope, place.code))) {
                found.push_back(*variable);
            }
        }
    });
}

/// Adds the variables of one function. Those of an inlined call count only if its caller has none there.
void collectInRegister(Dwarf_Die scope, std::uint64_t code, unsigned number, int depth,
                       std::vector<std::string>& names) {
    std::vector<Dwarf_Die> inner;
    forEachChild(scope, [&](Dwarf_Die child) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) {
            inner.resize(inner.size() + (depth < kDeepestScope && dwarf_haspc(&child, code) > 0 ? 1 : 0),
                         child);
        } else if (ownLocationOf(child, code).direct().isRegister(number)) {
            names.push_back(dieName(child));
        }
    });
    for (const Dwarf_Die child : inner) {
        if (names.empty() || tagOf(child) == DW_TAG_lexical_block) {
            collectInRegister(child, code, number, depth + 1, names);
        }
    }
}

std::uint64_t staticAddressOf(Dwarf_Die variable) {
    const Anchor at = ownLocationOf(variable, 0).direct();
    return at.kind == Anchor::Kind::Fixed ? at.offset : 0;
}

} // namespace

void DwarfVariables::indexStatics(Dwarf_Die parent, int depth) {
    forEachChild(parent, [&](Dwarf_Die child) {
        const int tag = dwarf_tag(&child);
        if (tag == DW_TAG_variable) {
            const std::uint64_t address = staticAddressOf(child);
            if (Dwarf_Die type = child; address != 0 && moveToType(type)) {
                m_statics.push_back(
                    {child, address, storedBytes(type), dwarf_tag(&parent) == DW_TAG_common_block});
            }
        } else if (depth < kDeepestScope &&
                   (tag == DW_TAG_namespace || tag == DW_TAG_module || tag == DW_TAG_common_block ||
                    tag == DW_TAG_subprogram || tag == DW_TAG_lexical_block)) {
            indexStatics(child, depth + 1);
        }
    });
}

void DwarfVariables::index() {
    for (const Dwarf_Die root : unitsOf(m_indexed ? nullptr : m_dwarf)) {
        indexStatics(root, 0);
    }
    m_indexed = true;
}

std::optional<std::pair<Dwarf_Die, std::uint64_t>> DwarfVariables::staticAt(std::uint64_t address) {
    index();
    const auto found = std::ranges::find_if(
        m_statics, [address](const Static& one) { return address - one.address < one.bytes; });
    return found != m_statics.end() ? std::optional(std::pair(found->die, found->address)) : std::nullopt;
}

bool DwarfVariables::hasNamesake(std::string_view name, std::uint64_t address) {
    index();
    return std::ranges::any_of(m_statics, [&](Static one) {
        const char* other = dwarf_diename(&one.die);
        return one.address != address && other != nullptr && name == other;
    });
}

std::vector<ProgramVariable> DwarfVariables::staticsAt(const trace::BufferPlace& place) {
    index();
    std::vector<ProgramVariable> found;
    for (const Static& one : m_statics) {
        const std::uint64_t offset = place.address - one.address;
        if (offset >= one.bytes) {
            continue;
        }
        if (auto variable = isPointerPlace(place) ? describeTarget(one.die, offset, place)
                                                  : describeVariable(one.die, one.address)) {
            variable->inCommonBlock = one.inCommonBlock;
            found.push_back(*variable);
        }
    }
    return found;
}

std::vector<ProgramVariable> DwarfVariables::localsAt(Dwarf_Die function, const trace::BufferPlace& place) {
    std::vector<ProgramVariable> found;
    collectLocals(function, place, frameBaseOf(function, place), 0, found);
    return found;
}

std::string DwarfVariables::inRegister(Dwarf_Die function, std::uint64_t code, unsigned number) {
    std::vector<std::string> names;
    collectInRegister(function, code, number, 0, names);
    return mergedName(names);
}

std::string DwarfVariables::mergedName(const std::vector<std::string>& names) {
    std::string others;
    for (const std::string& name : names) {
        if (name != names.front() && !name.empty() && !name.starts_with("__")) {
            others += (others.empty() ? " (merged with " : ", ") + name;
        }
    }
    if (names.empty()) {
        return "";
    }
    return others.empty() ? names.front() : names.front() + others + ")";
}

} // namespace stopline::debuginfo
