#include "replay/seeker/mechanisms/expression/location.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/dwarf_machine.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/expression/view_list.h"
#include "replay/seeker/mechanisms/names/entries.h"

#include <algorithm>
#include <cstdlib>
#include <dwarf.h>
#include <elfutils/libdwfl.h>

namespace stopline::expression {

namespace {

using debuginfo::LocationExpression;

/// As LocationExpression::forEach(), with the views of both ends. Throws Unsupported.
template <typename Visit>
void forEachLocation(Dwarf_Attribute attribute, std::optional<ViewList> views, const Visit& visit) {
    const auto withViews = [&](std::uint64_t begin, std::uint64_t end, const LocationExpression& one) {
        const LocationRange::Point from(begin, views ? views->next() : 0);
        return visit(from, LocationRange::Point(end, views ? views->next() : 0), one);
    };
    if (!LocationExpression::forEach(attribute, withViews)) {
        throw Unsupported("a location cannot be read");
    }
}

/// Finds the expressions that hold at one instruction, and those to which they refer.
class LocationReader {
  public:
    explicit LocationReader(const CodePoint& point, int depth = 0) : m_point(point), m_depth(depth) {
        constexpr int kDeepest = 8;
        if (depth > kDeepest) {
            throw Unsupported("locations refer to each other");
        }
    }

    [[nodiscard]] StorageTerm storageOf(Dwarf_Die variable) const {
        if (const auto location = attributeOf(variable, DW_AT_location)) {
            return read(*location, {}, m_point.asGdb ? std::nullopt : ViewList::of(variable));
        }
        if (const auto word = constantOf(variable, DW_AT_const_value)) {
            return StorageTerm::ofBytes(Number::ofBits(*word, {}).encode());
        }
        auto constant = attributeOf(variable, DW_AT_const_value);
        Dwarf_Block block;
        return constant && dwarf_formblock(&*constant, &block) == 0
                   ? StorageTerm::ofBytes({reinterpret_cast<const char*>(block.data), block.length})
                   : StorageTerm();
    }

    [[nodiscard]] Term valueOf(Dwarf_Die variable) const {
        return m_point.hasInputs ? Term::leaf(Term::Kind::Input, names::identityOf(variable), "variable")
                                 : storageOf(variable).load(numberTypeOf(typeOf(variable))).convertedTo({});
    }

    [[nodiscard]] StorageTerm read(Dwarf_Attribute attribute, const Term& object,
                                   const std::optional<ViewList>& views = {}) const {
        const LocationRange::Point here(m_point.address - m_point.bias, views ? m_point.view : 0);
        std::span<Dwarf_Op> found;
        forEachLocation(attribute, views, [&](auto from, auto to, const LocationExpression& one) {
            // gdb also takes an empty range, at the entry of a function.
            const bool covers = from <= here && (here < to || (m_point.asGdb && from == here && isAtEntry()));
            found = covers ? one.operations() : found;
            return !covers;
        });
        return translate(found, &attribute, object);
    }

  private:
    [[nodiscard]] LocationReader inner() const { return LocationReader(m_point, m_depth + 1); }

    [[nodiscard]] bool isAtEntry() const {
        Dwarf_Die function = m_point.function;
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        return dwarf_ranges(&function, 0, &base, &begin, &end) > 0 && begin + m_point.bias == m_point.address;
    }

    [[nodiscard]] StorageTerm translate(std::span<Dwarf_Op> operations, Dwarf_Attribute* attribute,
                                        const Term& object) const {
        return translateDwarf(operations, attribute,
                              {m_point, object, [this] { return inner().frameBase(); },
                               [this] { return inner().frameAddress(); },
                               [this](Dwarf_Die variable) { return inner().valueOf(variable); }});
    }

    [[nodiscard]] Term frameBase() const {
        const auto base = attributeOf(m_point.function, DW_AT_frame_base);
        return base ? numberIn(read(*base, {})) : throw Unsupported("the frame has no description");
    }

    [[nodiscard]] Term frameAddress() const {
        if (m_point.hasInputs) {
            return Term::leaf(Term::Kind::Input, 0, "frame");
        }
        for (const auto table : {dwfl_module_eh_cfi, dwfl_module_dwarf_cfi}) {
            Dwarf_Addr bias = 0;
            Dwarf_CFI* rules = table(m_point.module, &bias);
            Dwarf_Frame* found = nullptr;
            if (rules != nullptr && dwarf_cfi_addrframe(rules, m_point.address - bias, &found) == 0) {
                const std::unique_ptr<Dwarf_Frame, decltype(&std::free)> frame(found, std::free);
                Dwarf_Op* operations = nullptr;
                if (std::size_t count = 0; dwarf_frame_cfa(found, &operations, &count) == 0) {
                    return numberIn(translate({operations, count}, nullptr, {}));
                }
            }
        }
        throw Unsupported("the frame has no description");
    }

    const CodePoint& m_point;
    int m_depth;
};

} // namespace

StorageTerm storageOf(Dwarf_Die variable, const CodePoint& point) {
    return LocationReader(point).storageOf(variable);
}

std::vector<LocationRange> rangesOf(Dwarf_Die variable, std::uint64_t bias) {
    auto location = attributeOf(variable, DW_AT_location);
    std::vector<LocationRange> ranges;
    if (!location) {
        ranges.resize(attributeOf(variable, DW_AT_const_value) ? 1 : 0, {{0, 0}, {UINT64_MAX, 0}});
        return ranges;
    }
    forEachLocation(*location, ViewList::of(variable),
                    [&](auto from, auto to, const LocationExpression& one) {
                        LocationRange range{{from.first + bias, from.second},
                                            {to.first == UINT64_MAX ? to.first : to.first + bias, to.second}};
                        range.registers = one.registers();
                        std::erase(range.registers, processor::kSp);
                        range.isRegister = one.direct().kind == debuginfo::Anchor::Kind::Register;
                        range.computed = one.computesValue();
                        range.needsEntry = one.readsEntryValue();
                        if (!one.empty() && from < to) {
                            ranges.push_back(std::move(range));
                        }
                        return true;
                    });
    return ranges;
}

std::optional<Term> propertyOf(Dwarf_Die die, unsigned attribute, const CodePoint& point,
                               const Term& object) {
    const auto found = attributeOf(die, attribute);
    if (!found) {
        return std::nullopt;
    }
    if (const auto variable = referenceOf(die, attribute)) {
        return LocationReader(point).valueOf(*variable);
    }
    const bool isList = found->form == DW_FORM_sec_offset || found->form == DW_FORM_loclistx;
    if (const auto value = isList ? std::nullopt : constantOf(die, attribute)) {
        return Term::word(static_cast<std::int64_t>(*value));
    }
    return numberIn(LocationReader(point).read(*found, object));
}

} // namespace stopline::expression
