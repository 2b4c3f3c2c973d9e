#include "replay/seeker/mechanisms/expression/dwarf_machine.h"

#include "gdbmi/base/processor/processor.h"
#include "gdbmi/debuginfo/locations.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <bit>
#include <dwarf.h>
#include <map>

namespace stopline::expression {

namespace {

/// Runs the operations of one piece on a stack of terms. At a branch, a copy of it takes the other way.
class DwarfMachine {
  public:
    DwarfMachine(const DwarfContext& context, int& steps) : m_context(context), m_steps(steps) {}

    StorageTerm run(std::span<Dwarf_Op> all, Dwarf_Attribute* attribute, std::size_t next = 0) {
        constexpr int kMostSteps = 2000;
        while (next < all.size()) {
            if (++m_steps > kMostSteps) {
                throw Unsupported("a location is too long");
            }
            Dwarf_Op& operation = all[next++];
            if (operation.atom == DW_OP_bra) {
                const Term condition = pop();
                const StorageTerm taken = DwarfMachine(*this).run(all, attribute, targetOf(operation, all));
                return merged(condition, taken, run(all, attribute, next));
            }
            if (operation.atom == DW_OP_skip) {
                next = targetOf(operation, all);
            } else {
                execute(operation, attribute);
            }
        }
        return m_value.pieces.empty() && !m_stack.empty() ? StorageTerm{pop().convertedTo({})} : m_value;
    }

  private:
    static std::size_t targetOf(const Dwarf_Op& jump, std::span<Dwarf_Op> all) {
        const std::uint64_t offset = jump.offset + 3 + std::uint64_t(std::int16_t(jump.number));
        return std::size_t(std::ranges::find(all, offset, &Dwarf_Op::offset) - all.begin());
    }

    static StorageTerm merged(const Term& condition, StorageTerm taken, const StorageTerm& other) {
        if (taken.pieces.size() != other.pieces.size() || taken.pieces.size() > 1) {
            throw Unsupported("a location cannot be read");
        }
        Term& result = taken.pieces.empty() ? taken.address : taken.pieces[0].value;
        result = condition.select(result, other.pieces.empty() ? other.address : other.pieces[0].value);
        return taken;
    }

    static Dwarf_Die dieOf(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        Dwarf_Die die;
        return dwarf_getlocation_die(attribute, &operation, &die) == 0
                   ? die
                   : throw Unsupported("a location cannot be read");
    }

    Term entryValue(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        Dwarf_Attribute inner;
        const auto source =
            m_context.point.knowsEntry && dwarf_getlocation_attr(attribute, &operation, &inner) == 0
                ? debuginfo::LocationExpression::of(inner)
                : debuginfo::LocationExpression();
        if (source.operations().size() != 1 || source.registers().empty()) {
            throw Unsupported("a location needs a value at the function's entry");
        }
        DwarfMachine entry(m_context, m_steps);
        entry.execute(source.operations().front(), attribute); // `inner` has no unit in which to find a type
        return (entry.m_value.pieces.empty() ? entry.pop() : entry.m_value.pieces[0].value).atEntry();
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

    bool executeAnchor(const debuginfo::Anchor& at) {
        using enum debuginfo::Anchor::Kind;
        switch (at.kind) {
        case None:
            return false;
        case Register:
            m_value.pieces = {{0, 8, registerTerm(at.number)}};
            if (at.number >= processor::kFirstVector) {
                m_value.pieces.push_back({8, 8, Term::leaf(Term::Kind::UpperHalf, at.number)});
            }
            break;
        case FromRegister:
            push(registerTerm(at.number).apply("+", word(at.offset)));
            break;
        case FromFrameBase:
            push(m_context.frameBase().apply("+", word(at.offset)));
            break;
        case FromFrameAddress:
            push(m_context.frameAddress());
            break;
        case Fixed:
            push(word(at.offset + m_context.point.bias));
            break;
        }
        return true;
    }

    bool executeBinary(unsigned atom) {
        static const std::map<unsigned, std::string_view> binary{
            {DW_OP_plus, "+"},  {DW_OP_minus, "-"}, {DW_OP_mul, "*"}, {DW_OP_div, "/"},  {DW_OP_and, "&"},
            {DW_OP_or, "|"},    {DW_OP_xor, "^"},   {DW_OP_eq, "=="}, {DW_OP_ne, "!="},  {DW_OP_lt, "<"},
            {DW_OP_le, "<="},   {DW_OP_gt, ">"},    {DW_OP_ge, ">="}, {DW_OP_shl, "<<"}, {DW_OP_shr, ">>"},
            {DW_OP_shra, ">>"}, {DW_OP_mod, "%"}};
        const auto found = binary.find(atom);
        if (found == binary.end()) {
            return false;
        }
        const Term right = pop();
        const Term left = pop();
        const NumberType type = left->type;
        const bool isUnsigned = atom == DW_OP_shr || (atom == DW_OP_mod && type.bytes == 8);
        NumberType::Kind kind = type.kind;
        if (isUnsigned) {
            kind = NumberType::Kind::Unsigned;
        } else if (atom == DW_OP_shra) {
            kind = NumberType::Kind::Signed;
        }
        const NumberType read{kind, type.bytes};
        const bool compares = atom >= DW_OP_eq;
        push(left.convertedTo(read).apply(found->second, right).convertedTo(compares ? NumberType() : type));
        return true;
    }

    bool executeTyped(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        const auto type = [&] { return numberTypeOf(dieOf(operation, attribute)); };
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
            push(pop().negated());
            return true;
        case DW_OP_abs:
            push(pop().absolute());
            return true;
        case DW_OP_pick:
            push(fromTop(operation.number));
            return true;
        case DW_OP_rot:
            std::ignore = fromTop(2);
            std::rotate(m_stack.end() - 3, m_stack.end() - 1, m_stack.end());
            return true;
        case DW_OP_nop:
        case DW_OP_GNU_uninit:
            return true;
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
            push(m_context.object);
            return true;
        case DW_OP_stack_value:
            m_value.pieces = {{0, fromTop(0)->type.bytes, fromTop(0)}};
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
        } else if (atom == DW_OP_entry_value || atom == DW_OP_GNU_entry_value) {
            push(entryValue(operation, attribute));
        } else if (atom == DW_OP_GNU_variable_value) {
            push(m_context.valueOf(dieOf(operation, attribute)));
        } else if (atom == DW_OP_implicit_value &&
                   dwarf_getlocation_implicit_value(attribute, &operation, &block) == 0) {
            m_value = StorageTerm::ofBytes({reinterpret_cast<const char*>(block.data), block.length});
        } else if (!executeAnchor(debuginfo::LocationExpression::anchorOf(operation, attribute)) &&
                   !executeBinary(atom) && !executeOnStack(operation) &&
                   !executeTyped(operation, attribute)) {
            throw Unsupported("a location uses DWARF operation " + std::to_string(atom));
        }
    }

    const DwarfContext& m_context;
    int& m_steps; ///< of all ways
    std::vector<Term> m_stack;
    StorageTerm m_value; ///< it has pieces if the result is not in memory
};

void appendPiece(StorageTerm& whole, const StorageTerm& part, std::int64_t offset, std::int64_t size) {
    for (const StorageTerm::Piece& piece : part.pieces) {
        if (piece.offset < size) {
            whole.pieces.push_back(
                {offset + piece.offset, std::min(piece.bytes, size - piece.offset), piece.value});
        }
    }
    for (std::int64_t at = 0; part.pieces.empty() && at < size; at += whole.pieces.back().bytes) {
        const unsigned bytes = std::bit_floor(unsigned(std::min<std::int64_t>(size - at, 8)));
        whole.pieces.push_back(
            {offset + at, bytes, part.plus(Term::word(at)).load({NumberType::Kind::Unsigned, bytes})});
    }
}

} // namespace

StorageTerm translateDwarf(std::span<Dwarf_Op> operations, Dwarf_Attribute* attribute,
                           const DwarfContext& context) {
    constexpr std::uint64_t kLargestPiece = 1 << 16;
    int steps = 0;
    if (operations.empty() || operations.back().atom != DW_OP_piece) {
        return DwarfMachine(context, steps).run(operations, attribute);
    }
    StorageTerm whole;
    std::int64_t offset = 0;
    for (auto begin = operations.begin(); begin != operations.end();) {
        const auto end = std::ranges::find(begin, operations.end(), DW_OP_piece, &Dwarf_Op::atom);
        if (end->number > kLargestPiece) {
            throw Unsupported("a location is too long");
        }
        StorageTerm part;
        try {
            part = DwarfMachine(context, steps).run({begin, end}, attribute);
        } catch (const Unsupported& reason) { // the other pieces are still of use
            part.address = Term::missing(reason.what());
        }
        appendPiece(whole, part, offset, std::int64_t(end->number));
        offset += std::int64_t(end->number);
        begin = end + 1;
    }
    return whole;
}

Term numberIn(const StorageTerm& result) {
    return result.pieces.empty() ? result.address : result.load({});
}

} // namespace stopline::expression
