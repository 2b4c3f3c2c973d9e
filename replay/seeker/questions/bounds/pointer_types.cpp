#include "replay/seeker/questions/bounds/pointer_types.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "replay/seeker/mechanisms/expression/types.h"
#include "replay/seeker/questions/process_state/array_shape.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::bounds {

using debuginfo::childrenOf;
using debuginfo::constantOf;
using debuginfo::nameOf;
using debuginfo::plainTypeOf;
using debuginfo::sizeOf;
using debuginfo::tagOf;

namespace {

std::optional<std::int64_t> frameBaseOf(Dwarf_Die function) {
    const auto base =
        debuginfo::LocationExpression::of(debuginfo::attributeOf(function, DW_AT_frame_base)).direct();
    constexpr std::int64_t kCaller = sizeof(Address);
    if (base == debuginfo::Anchor{debuginfo::Anchor::Kind::FromFrameAddress}) {
        return std::optional(kCaller);
    }
    if (base.isRegister(processor::kFramePointer)) {
        return std::optional(kCaller - std::int64_t(processor::kFrameRecord));
    }
    return std::nullopt;
}

} // namespace

std::vector<std::pair<Dwarf_Die, Dwarf_Die>> variablesOf(Dwarf_Die function) {
    std::vector<std::pair<Dwarf_Die, Dwarf_Die>> variables;
    std::vector<Dwarf_Die> scopes{function};
    for (std::size_t i = 0; i < scopes.size(); ++i) {
        for (Dwarf_Die child : childrenOf(scopes[i])) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) {
                scopes.push_back(child);
            } else if ((tag == DW_TAG_variable || tag == DW_TAG_formal_parameter) &&
                       dwarf_hasattr(&child, DW_AT_location) != 0) {
                variables.emplace_back(child, scopes[i]);
            }
        }
    }
    return variables;
}

bool isFortran(Dwarf_Die entry) {
    Dwarf_Die unit = names::unitOf(entry);
    return debuginfo::isFortranUnit(&unit);
}

bool isRecord(Dwarf_Die type) {
    return tagOf(type) == DW_TAG_structure_type || tagOf(type) == DW_TAG_class_type;
}

bool ArrayHolders::contains(Dwarf_Die type) {
    const auto [known, isNew] = m_known.try_emplace(type.addr, false);
    if (isNew && isRecord(type)) {
        known->second = std::ranges::any_of(childrenOf(type), [this](Dwarf_Die member) {
            const auto inner =
                constantOf(member, DW_AT_data_member_location) ? plainTypeOf(member) : std::nullopt;
            return inner &&
                   (tagOf(*inner) == DW_TAG_array_type ? !verify::isDescriptor(*inner) : contains(*inner));
        });
    }
    return known->second;
}

PointerTypes::PointerTypes(ProgramFile& file, Dwarf_Die function, FlowContext& context, ArrayHolders& holders)
    : m_file(file), m_context(context), m_fortran(isFortran(function)), m_frameBase(frameBaseOf(function)) {
    for (const auto& [variable, scope] : variablesOf(function)) {
        addLocations(variable, holders);
    }
}

void PointerTypes::addLocations(Dwarf_Die variable, ArrayHolders& holders) {
    auto attribute = debuginfo::attributeOf(variable, DW_AT_location);
    if (!attribute || !plainTypeOf(variable)) {
        return;
    }
    // A damaged entry only leaves fewer accesses checkable.
    debuginfo::LocationExpression::forEach(*attribute, [&](Address begin, Address end, const auto& location) {
        addLocation(variable, {begin, end}, location, holders);
        return true;
    });
}

void PointerTypes::addLocation(Dwarf_Die variable, Range code, const debuginfo::LocationExpression& location,
                               ArrayHolders& holders) {
    const bool isListed = code.end != UINT64_MAX;
    m_hasLists = m_hasLists || isListed;
    using Kind = debuginfo::Anchor::Kind;
    const bool isReference = location.indirect().kind != Kind::None;
    const debuginfo::Anchor at = isReference ? location.indirect() : location.direct();
    Address start = 0;
    if (isListed) {
        start = code.begin + m_file.bias();
    } else if (tagOf(variable) == DW_TAG_formal_parameter) {
        start = m_context.entry;
    }
    const bool pointsToIt = at.kind == Kind::FromRegister && !isReference && at.offset == 0;
    if ((at.kind == Kind::Register || pointsToIt) && at.number < processor::kGeneralCount) {
        m_inRegisters.insert({start, {unsigned(at.number), {variable, pointsToIt}}});
    } else if (at.kind == Kind::FromFrameBase && m_frameBase && !isListed) {
        const std::int64_t offset = *m_frameBase + std::int64_t(at.offset);
        const Local& local = m_inFrame.insert({offset, {variable, isReference}})->second;
        const std::uint64_t bytes =
            isReference ? sizeof(Address) : sizeOf(expression::typeOf(variable)).value_or(0);
        std::int64_t& limit = m_context.variables.try_emplace(offset, offset).first->second;
        limit = std::max(limit, offset + std::int64_t(bytes));
        // Each load of such a pointer is a base of its own, even if it walks through an array.
        if (const auto target = targetOf(local); target && holders.contains(target->type)) {
            m_context.escape({kFrame, offset});
        }
    }
}

std::optional<Pointee> PointerTypes::targetOf(const Local& local, std::uint64_t offset) const {
    const Dwarf_Die type = expression::typeOf(local.variable);
    const std::string name(nameOf(local.variable));
    if (!local.isReference) {
        return pointerIn(type, offset, name);
    }
    if (offset == 0) {
        return std::optional(Pointee{type, name + (m_fortran ? "%" : ".")});
    }
    return std::nullopt;
}

std::optional<Pointee> PointerTypes::pointerIn(Dwarf_Die type, std::uint64_t offset,
                                               const std::string& name) const {
    const int tag = tagOf(type);
    std::string prefix;
    if (!name.empty() && name != "this") {
        const char* const jointInC = tag == DW_TAG_pointer_type ? "->" : ".";
        prefix = name + (m_fortran ? "%" : jointInC);
    }
    if (isRecord(type)) {
        return memberPointer({type, prefix}, offset);
    }
    const bool points = tag == DW_TAG_pointer_type || tag == DW_TAG_reference_type;
    const auto target =
        offset == 0 && (points || verify::isDescriptor(type)) ? plainTypeOf(type) : std::nullopt;
    return target ? std::optional(Pointee{*target, points ? prefix : ""}) : std::nullopt;
}

std::optional<Pointee> PointerTypes::memberPointer(const Pointee& record, std::uint64_t offset) const {
    if (!isRecord(record.type)) {
        return pointerIn(record.type, offset, {});
    }
    for (const Dwarf_Die member : offset < sizeOf(record.type) ? childrenOf(record.type) : names::Entries()) {
        const auto start = constantOf(member, DW_AT_data_member_location);
        const auto type = start && *start <= offset ? plainTypeOf(member) : std::nullopt;
        if (!start || !type) {
            continue;
        }
        const std::string name(nameOf(member));
        if (auto found = name.empty() ? memberPointer({*type, record.prefix}, offset - *start)
                                      : pointerIn(*type, offset - *start,
                                                  name[0] == '_' ? "" : record.prefix + name)) {
            return found;
        }
    }
    return std::nullopt;
}

/// An object has the same address as its first member, so the largest type wins.
void PointerTypes::note(const Value& value, const std::optional<Pointee>& pointee) {
    if (pointee) {
        Pointee& known = m_held.try_emplace(value.base, *pointee).first->second;
        known = sizeOf(pointee->type) > sizeOf(known.type) ? *pointee : known;
    }
}

void PointerTypes::visit(Address instruction, const ValueState& state, const std::vector<Access>& accesses) {
    const auto isWhole = [](const Value& value) { return value.base > kFrame && value == Value{value.base}; };
    for (auto [one, end] = m_inRegisters.equal_range(instruction); one != end; ++one) {
        if (const Value value = state.inRegister(one->second.first); isWhole(value)) {
            note(value, targetOf(one->second.second));
        }
    }
    for (const Access& access : accesses) {
        const auto local = m_inFrame.find(access.address.offset);
        if (access.writes || access.address.base != kFrame || access.address.isIndexed ||
            m_inFrame.count(access.address.offset) != 1) {
            continue;
        }
        if (const Value value = state.inSlot({kFrame, local->first}).value_or(Value()); isWhole(value)) {
            note(value, targetOf(local->second));
        }
    }
}

std::optional<Pointee> PointerTypes::pointeeOf(BaseId base, int depth) {
    constexpr int kDeepest = 8;
    if (const auto held = m_held.find(base); held != m_held.end()) {
        return held->second;
    }
    const Value from = m_context.bases[base].from;
    if (!from.isExact() || depth == kDeepest) {
        return std::nullopt;
    }
    if (from.base == kStatic) {
        const auto statics = m_file.staticsIn({Address(from.offset), Address(from.offset) + 1});
        return statics.empty() ? std::nullopt
                               : targetOf({statics[0].die, false}, Address(from.offset) - statics[0].address);
    }
    if (from.base == kFrame) {
        const auto local = std::make_reverse_iterator(m_inFrame.upper_bound(from.offset));
        return local == m_inFrame.rend() || m_inFrame.count(local->first) != 1
                   ? std::nullopt
                   : targetOf(local->second, Address(from.offset - local->first));
    }
    const std::optional<Pointee> outer = pointeeOf(from.base, depth + 1);
    return outer ? memberPointer(*outer, Address(from.offset)) : std::nullopt;
}

} // namespace stopline::bounds
