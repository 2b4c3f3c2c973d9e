// The variables of a frame, with terms that frames/terms.py interprets.
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/questions/description/code_description.h"
#include "replay/seeker/questions/description/json.h"

#include <dwarf.h>

namespace stopline::description {

namespace {

using namespace debuginfo;
using expression::Term;

class FrameDescriber {
  public:
    FrameDescriber(const OpenedCode& code, const expression::CodePoint& point)
        : m_code(code), m_point(point) {}

    Json describe(Dwarf_Die function) {
        addScope(function, 0, 0);
        Dwarf_Addr entry = 0;
        if (Dwarf_Addr base = 0, end = 0; dwarf_entrypc(&function, &entry) != 0) {
            dwarf_ranges(&function, 0, &base, &entry, &end);
        }
        std::ranges::reverse(m_variables);
        return jsonObject({{"symbol", symbolOf(function)},
                           {"entry", jsonNumber(entry + m_code.bias)},
                           {"variables", jsonList(m_variables)},
                           {"call", m_call}});
    }

  private:
    static constexpr int kDeepestScope = 64;

    static Json symbolOf(Dwarf_Die function) { return jsonText(names::symbolOf(function)); }

    /// Null without the attribute.
    [[nodiscard]] Json property(Dwarf_Die die, unsigned name) const {
        try {
            const auto term =
                expression::propertyOf(die, name, m_point, Term::leaf(Term::Kind::Input, 0, "object"));
            return term ? jsonTerm(*term) : kJsonNull;
        } catch (const expression::Unsupported&) {
            return jsonTerm({});
        }
    }

    [[nodiscard]] Json storage(Dwarf_Die variable) const {
        expression::StorageTerm found;
        try {
            found = expression::storageOf(variable, m_point);
        } catch (const expression::Unsupported&) {
            found.address = {};
        }
        std::vector<Json> pieces;
        pieces.reserve(found.pieces.size());
        for (const auto& [offset, bytes, value] : found.pieces) {
            pieces.push_back(jsonList({std::to_string(offset), std::to_string(bytes), jsonTerm(value)}));
        }
        return jsonObject({{"address", jsonTerm(found.address)}, {"pieces", jsonList(pieces)}});
    }

    /// Also of an array behind pointers.
    [[nodiscard]] Json array(std::optional<Dwarf_Die> type) const {
        constexpr int kMostPointers = 3;
        int pointers = 0;
        for (; type && pointers < kMostPointers &&
               (tagOf(*type) == DW_TAG_pointer_type || tagOf(*type) == DW_TAG_reference_type);
             ++pointers) {
            type = plainTypeOf(*type);
        }
        if (!type || tagOf(*type) != DW_TAG_array_type) {
            return kJsonNull;
        }
        std::vector<Json> dimensions;
        const bool hasAssumedRank = attributeOf(*type, DW_AT_rank).has_value();
        // Only gfortran's descriptor is known.
        if (hasAssumedRank && !names::textOf(m_code.root, DW_AT_producer).starts_with("GNU")) {
            return kJsonNull;
        }
        for (const Dwarf_Die range : hasAssumedRank ? names::Entries() : childrenOf(*type)) {
            if (tagOf(range) != DW_TAG_subrange_type) {
                return kJsonNull;
            }
            dimensions.push_back(jsonObject({{"lower", property(range, DW_AT_lower_bound)},
                                             {"upper", property(range, DW_AT_upper_bound)},
                                             {"count", property(range, DW_AT_count)},
                                             {"stride", property(range, DW_AT_byte_stride)}}));
        }
        return jsonObject({{"pointers", std::to_string(pointers)},
                           {"data", property(*type, DW_AT_data_location)},
                           {"allocatable", jsonFlag(attributeOf(*type, DW_AT_allocated).has_value())},
                           {"pointer", jsonFlag(attributeOf(*type, DW_AT_associated).has_value())},
                           {"assumed_rank", jsonFlag(hasAssumedRank)},
                           {"dimensions", jsonList(dimensions)}});
    }

    [[nodiscard]] Json variable(Dwarf_Die die, std::uint64_t depth) const {
        const auto type = plainTypeOf(die);
        return jsonObject({{"id", jsonNumber(names::identityOf(die))},
                           {"name", jsonText(nameOf(die))},
                           {"argument", jsonFlag(tagOf(die) == DW_TAG_formal_parameter)},
                           {"line", std::to_string(names::lineOf(die))},
                           {"depth", jsonNumber(depth)},
                           {"bytes", jsonNumber(type ? constantOf(*type, DW_AT_byte_size).value_or(0) : 0)},
                           {"location", storage(die)},
                           {"array", array(type)}});
    }

    void addCall(Dwarf_Die site) {
        const bool standard = tagOf(site) == DW_TAG_call_site;
        auto end = attributeOf(site, standard ? DW_AT_call_return_pc : DW_AT_low_pc);
        if (Dwarf_Addr address = 0;
            !end || dwarf_formaddr(&*end, &address) != 0 || address != m_code.address + 1) {
            return;
        }
        std::vector<Json> arguments;
        for (const Dwarf_Die one : childrenOf(site)) {
            arguments.push_back(jsonList(
                {storage(one), property(one, standard ? DW_AT_call_value : DW_AT_GNU_call_site_value)}));
        }
        const auto callee = referenceOf(site, standard ? DW_AT_call_origin : DW_AT_abstract_origin);
        m_call =
            jsonObject({{"symbol", callee ? symbolOf(*callee) : kJsonNull},
                        {"target", property(site, standard ? DW_AT_call_target : DW_AT_GNU_call_site_target)},
                        {"arguments", jsonList(arguments)}});
    }

    /// `depth` counts the inlined calls.
    void addScope(Dwarf_Die scope, std::uint64_t depth, int nesting) {
        std::vector<Dwarf_Die> inner;
        // An instance lists only the arguments that are left. They follow these, and so hide them.
        for (const Dwarf_Die child :
             dwarf_hasattr(&scope, DW_AT_abstract_origin) != 0
                 ? childrenOf(referenceOf(scope, DW_AT_abstract_origin).value_or(scope))
                 : std::vector<Dwarf_Die>()) {
            if (tagOf(child) == DW_TAG_formal_parameter) {
                m_variables.push_back(variable(child, depth));
            }
        }
        for (Dwarf_Die child : nesting < kDeepestScope ? childrenOf(scope) : std::vector<Dwarf_Die>()) {
            const int tag = tagOf(child);
            if (tag == DW_TAG_variable || tag == DW_TAG_formal_parameter) {
                m_variables.push_back(variable(child, depth));
            } else if (tag == DW_TAG_call_site || tag == DW_TAG_GNU_call_site) {
                addCall(child);
            } else if ((tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) &&
                       dwarf_haspc(&child, m_code.address) > 0) {
                inner.push_back(child);
            }
        }
        for (const Dwarf_Die child : inner) {
            addScope(child, depth + (tagOf(child) == DW_TAG_inlined_subroutine ? 1 : 0), nesting + 1);
        }
    }

    const OpenedCode& m_code;
    const expression::CodePoint& m_point;
    std::vector<Json> m_variables;
    Json m_call = kJsonNull;
};

} // namespace

Json jsonTerm(const Term& term) {
    using enum Term::Kind;
    constexpr std::size_t kLargest = 5000;
    static const std::map<Term::Kind, std::string_view> kinds{
        {Constant, "constant"}, {Register, "register"}, {Load, "load"},     {Bits, "bits"},
        {Binary, "binary"},     {Guarded, "guarded"},   {AtEntry, "entry"}, {Select, "select"},
        {Input, "input"},       {Checked, "checked"}};
    const bool isKnown = kinds.contains(term->kind) && !term->type.isReal() && term->size <= kLargest;
    std::vector<Json> operands;
    for (const Term& operand : isKnown ? term->operands : std::vector<Term>()) {
        operands.push_back(jsonTerm(operand));
    }
    return jsonObject({{"kind", jsonText(isKnown ? kinds.at(term->kind) : "lost")},
                       {"signed", jsonFlag(term->type.kind == expression::NumberType::Kind::Signed)},
                       {"bytes", jsonNumber(term->type.bytes)},
                       {"text", jsonText(term->text)},
                       {"bits", jsonNumber(term->bits)},
                       {"operands", jsonList(operands)}});
}

std::string describeFrame(const OpenedCode& code) {
    const auto scope = code.scopeAt({}, 0);
    return scope ? FrameDescriber(code, scope->point).describe(scope->point.function) : kJsonNull;
}

} // namespace stopline::description
