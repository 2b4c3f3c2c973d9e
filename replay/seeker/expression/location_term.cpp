#include "replay/seeker/expression/location_term.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/expression/syntax.h"

#include <bit>
#include <dwarf.h>
#include <map>

namespace stopline::expression {

namespace {

/// Runs a DWARF expression on terms. It throws Unsupported.
class TermMachine {
  public:
    TermMachine(const CodePoint& point, Term object, int depth = 0)
        : m_point(point), m_object(std::move(object)), m_depth(depth) {
        constexpr int kDeepest = 8;
        if (depth > kDeepest) {
            throw Unsupported("locations refer to each other");
        }
    }

    PlaceTerm placeOf(Dwarf_Attribute attribute, const Dwarf_Die* variable = nullptr) {
        if (const auto inView =
                variable != nullptr ? findLocationInView(*variable, attribute, m_point) : std::nullopt) {
            return inView->empty() ? PlaceTerm{Term::missing(Term::kOptimisedOut)} : run(*inView, &attribute);
        }
        const std::uint64_t here = m_point.address - m_point.bias;
        // gdb also takes an empty range, at the entry of a function.
        const auto operations = findLocation(attribute, [&](std::uint64_t begin, std::uint64_t end) {
            return begin <= here && (here < end || (m_point.asGdb && begin == here && isEntry(here)));
        });
        return operations ? run(*operations, &attribute) : PlaceTerm{Term::missing(Term::kOptimisedOut)};
    }

    static Term numberIn(const PlaceTerm& place) {
        return place.pieces.empty() ? place.address : place.load({});
    }

  private:
    static constexpr NumberType kUnsignedWord{NumberType::Kind::Unsigned};

    [[nodiscard]] bool isEntry(std::uint64_t address) const {
        Dwarf_Die function = m_point.function;
        Dwarf_Addr base = 0;
        Dwarf_Addr begin = 0;
        Dwarf_Addr end = 0;
        return dwarf_ranges(&function, 0, &base, &begin, &end) > 0 && begin == address;
    }

    [[nodiscard]] TermMachine inner() const { return {m_point, m_object, m_depth + 1}; }

    PlaceTerm run(std::span<Dwarf_Op> operations, Dwarf_Attribute* attribute) {
        PlaceTerm parts{Term::missing(Term::kOptimisedOut)};
        std::int64_t offset = 0;
        for (Dwarf_Op& operation : operations) {
            if (operation.atom != DW_OP_piece) {
                execute(operation, attribute);
                continue;
            }
            const auto bytes = static_cast<unsigned>(operation.number);
            if (m_value) {
                parts.pieces.push_back({offset, std::min(bytes, m_value->bytes), m_value->value});
            } else if (!m_stack.empty() && (bytes == 4 || bytes == 8)) {
                parts.pieces.push_back({offset, bytes, pop().load({NumberType::Kind::Unsigned, bytes})});
            }
            m_value.reset();
            m_stack.clear();
            offset += bytes;
        }
        if (offset == 0 && m_value) {
            parts.pieces.push_back({0, m_value->bytes, m_value->value});
        } else if (offset == 0 && !m_stack.empty()) {
            parts.address = pop().convertedTo({});
        }
        return parts;
    }

    [[nodiscard]] Term fromTop(std::size_t depth) const {
        return depth < m_stack.size() ? m_stack[m_stack.size() - 1 - depth]
                                      : throw Unsupported("a location cannot be read");
    }
    Term pop() {
        Term top = fromTop(0);
        m_stack.pop_back();
        return top;
    }
    void push(const Term& term) { m_stack.push_back(term); }
    static Term word(std::uint64_t value) { return Term::word(static_cast<std::int64_t>(value)); }

    static Term registerTerm(std::uint64_t number) {
        const bool known =
            number < processor::kGeneralCount || number - processor::kFirstVector < processor::kVectorCount;
        return known ? Term::inRegister(static_cast<unsigned>(number))
                     : throw Unsupported("a value is in a special register");
    }

    bool executeBinary(unsigned atom) {
        static const std::map<unsigned, std::string_view> binary{
            {DW_OP_plus, "+"}, {DW_OP_minus, "-"}, {DW_OP_mul, "*"},  {DW_OP_div, "/"},
            {DW_OP_and, "&"},  {DW_OP_or, "|"},    {DW_OP_xor, "^"},  {DW_OP_eq, "=="},
            {DW_OP_ne, "!="},  {DW_OP_lt, "<"},    {DW_OP_le, "<="},  {DW_OP_gt, ">"},
            {DW_OP_ge, ">="},  {DW_OP_shl, "<<"},  {DW_OP_shr, ">>"}, {DW_OP_shra, ">>"}};
        const auto found = binary.find(atom);
        if (found == binary.end()) {
            return false;
        }
        const Term right = pop();
        const Term left = pop();
        if (!left.isMissing() && !left->type.isReal() &&
            (left->type.bytes != 8 || left->type.kind != NumberType::Kind::Signed)) {
            throw Unsupported("a location computes with typed integers");
        }
        const Term result =
            (atom == DW_OP_shr ? left.bitsAs(kUnsignedWord) : left).apply(found->second, right);
        push(result->type.isReal() ? result : result.convertedTo({}));
        return true;
    }

    bool executeTyped(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        const auto type = [&] {
            Dwarf_Die die;
            return dwarf_getlocation_die(attribute, &operation, &die) == 0
                       ? numberTypeOf(die)
                       : throw Unsupported("a location cannot be read");
        };
        Dwarf_Attribute operand;
        Dwarf_Block block;
        switch (operation.atom) {
        case DW_OP_regval_type:
        case DW_OP_GNU_regval_type:
            push(registerTerm(operation.number).bitsAs(type()));
            return true;
        case DW_OP_deref_type:
        case DW_OP_GNU_deref_type:
            push(pop().load(type()));
            return true;
        case DW_OP_convert:
        case DW_OP_GNU_convert:
            push(pop().convertedTo(operation.number == 0 ? NumberType() : type()));
            return true;
        case DW_OP_const_type:
        case DW_OP_GNU_const_type:
            if (dwarf_getlocation_attr(attribute, &operation, &operand) != 0 ||
                dwarf_formblock(&operand, &block) != 0) {
                return false;
            }
            push(Term::constant(
                Number::decode({reinterpret_cast<const char*>(block.data), block.length}, type())));
            return true;
        default:
            return false;
        }
    }

    bool executeOnStack(const Dwarf_Op& operation) {
        switch (operation.atom) {
        case DW_OP_dup:
        case DW_OP_over:
            push(fromTop(operation.atom == DW_OP_over ? 1 : 0));
            return true;
        case DW_OP_drop:
            pop();
            return true;
        case DW_OP_swap:
            push(fromTop(1));
            m_stack.erase(m_stack.end() - 3);
            return true;
        case DW_OP_plus_uconst:
            push(word(operation.number));
            return executeBinary(DW_OP_plus);
        case DW_OP_not:
            push(Term::word(-1));
            return executeBinary(DW_OP_xor);
        case DW_OP_neg:
            m_stack.insert(m_stack.end() - 1, Term::word(0).convertedTo(fromTop(0)->type));
            return executeBinary(DW_OP_minus);
        case DW_OP_deref:
            push(pop().load({}));
            return true;
        case DW_OP_deref_size:
            if (std::has_single_bit(operation.number) && operation.number <= 8) {
                push(pop().load({NumberType::Kind::Unsigned, unsigned(operation.number)}).convertedTo({}));
                return true;
            }
            return false;
        case DW_OP_push_object_address:
            push(m_object);
            return true;
        case DW_OP_stack_value:
            m_value = {fromTop(0), fromTop(0)->type.bytes};
            return true;
        default:
            return false;
        }
    }

    void execute(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        const unsigned atom = operation.atom;
        const std::uint64_t number = operation.number;
        Dwarf_Block block;
        if (atom >= DW_OP_lit0 && atom <= DW_OP_lit31) {
            push(word(atom - DW_OP_lit0));
        } else if (atom >= DW_OP_const1u && atom <= DW_OP_consts) {
            push(word(number));
        } else if (atom == DW_OP_addr) {
            push(word(number + m_point.bias));
        } else if (atom == DW_OP_addrx || atom == DW_OP_GNU_addr_index) {
            push(word(indexedAddressOf(operation, attribute) + m_point.bias));
        } else if (atom == DW_OP_regx || (atom >= DW_OP_reg0 && atom <= DW_OP_reg31)) {
            m_value = {registerTerm(atom == DW_OP_regx ? number : atom - DW_OP_reg0), 8};
        } else if (atom >= DW_OP_breg0 && atom <= DW_OP_breg31) {
            push(registerTerm(atom - DW_OP_breg0).apply("+", word(number)));
        } else if (atom == DW_OP_bregx) {
            push(registerTerm(number).apply("+", word(operation.number2)));
        } else if (const auto base = attributeOf(m_point.function, DW_AT_frame_base);
                   base && atom == DW_OP_fbreg) {
            push(numberIn(inner().placeOf(*base)).apply("+", word(number)));
        } else if (atom == DW_OP_call_frame_cfa) {
            visitFrameAddress(
                m_point, [this](std::span<Dwarf_Op> rule) { push(numberIn(inner().run(rule, nullptr))); });
        } else if (atom == DW_OP_implicit_value &&
                   dwarf_getlocation_implicit_value(attribute, &operation, &block) == 0 &&
                   block.length <= 8) {
            m_value = {
                Term::constant(Number::decode({reinterpret_cast<const char*>(block.data), block.length}, {})),
                unsigned(block.length)};
        } else if (!executeBinary(atom) && !executeOnStack(operation) &&
                   !executeTyped(operation, attribute)) {
            throw Unsupported("a location uses DWARF operation " + std::to_string(atom));
        }
    }

    struct Value {
        Term value;
        unsigned bytes;
    };
    const CodePoint& m_point;
    Term m_object;
    int m_depth;
    std::vector<Term> m_stack;
    std::optional<Value> m_value; ///< of the current piece, if it is not in memory
};

PlaceTerm placeTermOrReason(Dwarf_Attribute attribute, const Term& object, const CodePoint& point,
                            const Dwarf_Die* variable = nullptr) {
    try {
        return TermMachine(point, object).placeOf(attribute, variable);
    } catch (const Unsupported& reason) {
        return {Term::missing(reason.what())};
    }
}

} // namespace

PlaceTerm placeTermOf(Dwarf_Die variable, const CodePoint& point) {
    if (const auto location = attributeOf(variable, DW_AT_location)) {
        return placeTermOrReason(*location, {}, point, &variable);
    }
    PlaceTerm place{Term::missing(Term::kOptimisedOut)};
    auto attribute = attributeOf(variable, DW_AT_const_value);
    if (const auto value = constantOf(variable, DW_AT_const_value)) {
        place.pieces.push_back({0, 8, Term::word(static_cast<std::int64_t>(*value))});
    } else if (Dwarf_Block block;
               attribute && dwarf_formblock(&*attribute, &block) == 0 && block.length <= 8) {
        const std::string_view bytes(reinterpret_cast<const char*>(block.data), block.length);
        place.pieces.push_back({0, block.length, Term::constant(Number::decode(bytes, {}))});
    }
    return place;
}

Term propertyTermOf(Dwarf_Attribute attribute, const Term& object, const CodePoint& point) {
    return TermMachine::numberIn(placeTermOrReason(attribute, object, point));
}

} // namespace stopline::expression
