#include "replay/seeker/expression/location.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/expression/location_term.h"
#include "replay/seeker/expression/syntax.h"
#include "replay/seeker/expression/view_list.h"

#include <algorithm>
#include <cstdlib>
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <map>
#include <memory>
#include <span>
#include <utility>

namespace stopline::expression {

namespace {

[[noreturn]] void throwOptimisedOut() {
    throw NoValue("optimised out");
}

Place placeOfBytes(std::string_view bytes) {
    return {{}, {bytes.begin(), bytes.end()}};
}

std::string registerBytes(const ThreadView& thread, unsigned number) {
    return number >= processor::kFirstVector
               ? thread.vectorRegister(number - processor::kFirstVector)
               : Number::ofInteger(static_cast<std::int64_t>(thread.registers[number])).encode();
}

/// The state of a running DWARF expression.
struct StackMachine {
    const ThreadView& thread;
    std::uint64_t object;
    std::vector<Number> stack = {};
    std::optional<Place> value = {}; ///< of the current piece, if it is not in memory
    std::optional<Place> pieces = {};
    std::size_t next = 0;

    void push(std::uint64_t word) { stack.push_back(Number::ofInteger(static_cast<std::int64_t>(word))); }
    Number& fromTop(std::size_t depth) {
        if (depth >= stack.size()) {
            throw NoValue("damaged debug information");
        }
        return stack[stack.size() - 1 - depth];
    }
    Number pop() {
        const Number top = fromTop(0);
        stack.pop_back();
        return top;
    }
    std::uint64_t popWord() { return static_cast<std::uint64_t>(pop().integer); }

    void endPiece(std::uint64_t size) {
        Place piece = value ? *std::exchange(value, {})
                            : placeOfBytes(stack.empty() ? std::string() : thread.read(popWord(), size));
        piece.bytes.resize(size);
        pieces = pieces.value_or(Place());
        pieces->bytes.insert(pieces->bytes.end(), piece.bytes.begin(), piece.bytes.end());
    }
};

using Instruction = std::function<void(StackMachine&)>;
using Program = std::vector<Instruction>;

Place runProgram(const Program& program, const ThreadView& thread, std::uint64_t object) {
    constexpr int kMostSteps = 10'000;
    StackMachine machine{thread, object};
    for (int steps = 0; machine.next < program.size(); ++steps) {
        if (steps == kMostSteps) {
            throw NoValue("damaged debug information");
        }
        program[machine.next++](machine);
    }
    if (machine.pieces || machine.value) {
        return machine.pieces ? *machine.pieces : *machine.value;
    }
    return machine.stack.empty() ? Place() : Place{machine.popWord()};
}

/// The value of an expression that computes a number instead of a place.
std::uint64_t wordOf(const Program& program, const ThreadView& thread, std::uint64_t object) {
    const Place result = runProgram(program, thread, object);
    return result.address ? *result.address : static_cast<std::uint64_t>(result.load(thread, {}).integer);
}

/// Calls `visit` for each entry of a location list, until it returns false. Addresses are the linker's.
void forEachLocation(
    Dwarf_Attribute& attribute, std::optional<ViewList> views,
    const std::function<bool(LocationRange::Point, LocationRange::Point, std::span<Dwarf_Op>)>& visit) {
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    Dwarf_Op* operations = nullptr;
    std::size_t count = 0;
    for (std::ptrdiff_t next = 0;
         (next = dwarf_getlocations(&attribute, next, &base, &begin, &end, &operations, &count)) != 0;) {
        if (next < 0) {
            throw Unsupported("a location cannot be read");
        }
        const LocationRange::Point from(begin, views ? views->next() : 0);
        if (!visit(from, {end, views ? views->next() : 0}, {operations, count})) {
            return;
        }
    }
}

/// The register that an operation names or reads.
std::optional<unsigned> registerOf(const Dwarf_Op& operation) {
    const unsigned atom = operation.atom;
    if (atom >= DW_OP_reg0 && atom <= DW_OP_breg31) {
        return atom - (atom <= DW_OP_reg31 ? DW_OP_reg0 : DW_OP_breg0);
    }
    return atom == DW_OP_regx || atom == DW_OP_bregx || atom == DW_OP_regval_type ||
                   atom == DW_OP_GNU_regval_type
               ? std::optional(static_cast<unsigned>(operation.number))
               : std::nullopt;
}

class Translator {
  public:
    explicit Translator(const CodePoint& point) : m_point(point) {}

    /// Empty where the attribute says nothing about this address.
    Program programOf(Dwarf_Attribute attribute) {
        Dwarf_Op* operations = nullptr;
        std::size_t count = 0;
        const int found =
            dwarf_getlocation_addr(&attribute, m_point.address - m_point.bias, &operations, &count, 1);
        if (found < 0) {
            throw Unsupported("a location cannot be read");
        }
        return translate({operations, found == 0 ? 0 : count}, &attribute);
    }

    Locator locatorOf(Dwarf_Die variable) {
        if (auto location = attributeOf(variable, DW_AT_location)) {
            const auto inView = findLocationInView(variable, *location, m_point);
            return [program = inView ? translate(*inView, &*location) : programOf(*location)](
                       const ThreadView& thread) { return runProgram(program, thread, 0); };
        }
        Place constant;
        if (auto attribute = attributeOf(variable, DW_AT_const_value)) {
            if (const auto word = constantOf(variable, DW_AT_const_value)) {
                constant = placeOfBytes(Number::ofInteger(static_cast<std::int64_t>(*word)).encode());
            } else if (Dwarf_Block block; dwarf_formblock(&*attribute, &block) == 0) {
                constant = placeOfBytes({reinterpret_cast<const char*>(block.data), block.length});
            }
        }
        return [constant](const ThreadView&) { return constant; };
    }

    Property valueOf(Dwarf_Die variable) {
        return [locate = locatorOf(variable), type = numberTypeOf(typeOf(variable))](const ThreadView& thread,
                                                                                     std::uint64_t) {
            return locate(thread).load(thread, type).integer;
        };
    }

  private:
    Program translate(std::span<Dwarf_Op> operations, Dwarf_Attribute* attribute) {
        constexpr int kDeepest = 8;
        if (++m_depth > kDeepest) {
            throw Unsupported("locations refer to each other");
        }
        Program program;
        for (Dwarf_Op& operation : operations) {
            program.push_back(operation.atom == DW_OP_bra || operation.atom == DW_OP_skip
                                  ? jump(operation, operations)
                                  : instructionOf(operation, attribute));
        }
        --m_depth;
        return program;
    }

    static Instruction jump(const Dwarf_Op& operation, std::span<Dwarf_Op> all) {
        const std::uint64_t offset =
            operation.offset + 3 + static_cast<std::uint64_t>(static_cast<std::int16_t>(operation.number));
        const auto target =
            static_cast<std::size_t>(std::ranges::find(all, offset, &Dwarf_Op::offset) - all.begin());
        return [target, always = operation.atom == DW_OP_skip](StackMachine& m) {
            m.next = always || m.pop().isTrue() ? target : m.next;
        };
    }

    static Instruction constant(std::uint64_t word) {
        return [word](StackMachine& m) { m.push(word); };
    }

    static Instruction offsetFrom(Program base, std::uint64_t offset) {
        return
            [base = std::move(base), offset](StackMachine& m) { m.push(wordOf(base, m.thread, 0) + offset); };
    }

    static unsigned registerNumber(std::uint64_t number, unsigned limit) {
        if (number >= limit) {
            throw Unsupported("a value is in a special register");
        }
        return static_cast<unsigned>(number);
    }

    static Dwarf_Die dieOf(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        Dwarf_Die die;
        if (dwarf_getlocation_die(attribute, &operation, &die) != 0) {
            throw Unsupported("a location cannot be read");
        }
        return die;
    }

    Program frameAddress() {
        Program program;
        visitFrameAddress(m_point, [&](std::span<Dwarf_Op> rule) { program = translate(rule, nullptr); });
        return program;
    }

    static Instruction registerInstruction(const Dwarf_Op& operation) {
        const unsigned atom = operation.atom;
        if (atom == DW_OP_regx || (atom >= DW_OP_reg0 && atom <= DW_OP_reg31)) {
            const unsigned number = registerNumber(atom == DW_OP_regx ? operation.number : atom - DW_OP_reg0,
                                                   processor::kFirstVector + processor::kVectorCount);
            return [number](StackMachine& m) { m.value = placeOfBytes(registerBytes(m.thread, number)); };
        }
        if (atom == DW_OP_bregx || (atom >= DW_OP_breg0 && atom <= DW_OP_breg31)) {
            const unsigned number = registerNumber(
                atom == DW_OP_bregx ? operation.number : atom - DW_OP_breg0, processor::kFirstVector);
            return [number, offset = atom == DW_OP_bregx ? operation.number2 : operation.number](
                       StackMachine& m) { m.push(m.thread.registers[number] + offset); };
        }
        return {};
    }

    static Instruction arithmeticInstruction(unsigned atom) {
        static const std::map<unsigned, std::string_view> binary{
            {DW_OP_plus, "+"}, {DW_OP_minus, "-"}, {DW_OP_mul, "*"}, {DW_OP_div, "/"}, {DW_OP_mod, "%"},
            {DW_OP_and, "&"},  {DW_OP_or, "|"},    {DW_OP_xor, "^"}, {DW_OP_eq, "=="}, {DW_OP_ne, "!="},
            {DW_OP_lt, "<"},   {DW_OP_le, "<="},   {DW_OP_gt, ">"},  {DW_OP_ge, ">="}};
        if (const auto found = binary.find(atom); found != binary.end()) {
            return [operation = found->second, compares = atom >= DW_OP_eq](StackMachine& m) {
                const Number right = m.pop();
                const Number result = apply(operation, m.fromTop(0), right);
                m.fromTop(0) = compares ? result.convertedTo({}) : result;
            };
        }
        switch (atom) {
        case DW_OP_shl:
        case DW_OP_shr:
        case DW_OP_shra:
            return [atom](StackMachine& m) {
                const std::uint64_t count = m.popWord() % 64;
                Number& top = m.fromTop(0);
                const auto word = static_cast<std::uint64_t>(
                    top.convertedTo({NumberType::Kind::Unsigned, top.type.bytes}).integer);
                top = Number::ofInteger(
                    atom == DW_OP_shra
                        ? top.integer >> count
                        : static_cast<std::int64_t>(atom == DW_OP_shl ? word << count : word >> count),
                    top.type);
            };
        case DW_OP_neg:
            return [](StackMachine& m) { m.fromTop(0) = negated(m.fromTop(0)); };
        case DW_OP_abs:
            return [](StackMachine& m) { m.fromTop(0) = absolute(m.fromTop(0)); };
        case DW_OP_not:
            return [](StackMachine& m) {
                m.fromTop(0) = Number::ofInteger(~m.fromTop(0).integer, m.fromTop(0).type);
            };
        default:
            return {};
        }
    }

    static Instruction stackInstruction(const Dwarf_Op& operation) {
        switch (operation.atom) {
        case DW_OP_dup:
        case DW_OP_over:
        case DW_OP_pick:
            return [depth = operation.atom == DW_OP_pick ? operation.number
                            : operation.atom == DW_OP_over
                                ? 1
                                : 0](StackMachine& m) { m.stack.push_back(Number(m.fromTop(depth))); };
        case DW_OP_drop:
            return [](StackMachine& m) { m.pop(); };
        case DW_OP_swap:
            return [](StackMachine& m) { std::swap(m.fromTop(0), m.fromTop(1)); };
        case DW_OP_rot:
            return [](StackMachine& m) {
                std::swap(m.fromTop(0), m.fromTop(1));
                std::swap(m.fromTop(1), m.fromTop(2));
            };
        case DW_OP_nop:
        case DW_OP_GNU_uninit:
            return [](StackMachine&) {};
        default:
            return {};
        }
    }

    static Instruction dereference(NumberType type, bool generic) {
        return [type, generic](StackMachine& m) {
            const Number loaded = Place{m.popWord()}.load(m.thread, type);
            m.stack.push_back(generic ? loaded.convertedTo({}) : loaded);
        };
    }

    static Instruction typedInstruction(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        const auto typeOfOperand = [&] { return numberTypeOf(dieOf(operation, attribute)); };
        switch (operation.atom) {
        case DW_OP_regval_type:
        case DW_OP_GNU_regval_type:
            return
                [number = registerNumber(operation.number, processor::kFirstVector + processor::kVectorCount),
                 type = typeOfOperand()](StackMachine& m) {
                    m.stack.push_back(Number::decode(registerBytes(m.thread, number), type));
                };
        case DW_OP_deref_type:
        case DW_OP_GNU_deref_type:
            return dereference(typeOfOperand(), false);
        case DW_OP_const_type:
        case DW_OP_GNU_const_type: {
            Dwarf_Attribute value;
            Dwarf_Block block;
            if (dwarf_getlocation_attr(attribute, &operation, &value) != 0 ||
                dwarf_formblock(&value, &block) != 0) {
                return {};
            }
            return [number = Number::decode({reinterpret_cast<const char*>(block.data), block.length},
                                            typeOfOperand())](StackMachine& m) { m.stack.push_back(number); };
        }
        case DW_OP_convert:
        case DW_OP_GNU_convert:
            return [type = operation.number == 0 ? NumberType() : typeOfOperand()](StackMachine& m) {
                m.fromTop(0) = m.fromTop(0).convertedTo(type);
            };
        default:
            return {};
        }
    }

    Instruction entryValue(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        Dwarf_Attribute inner;
        Dwarf_Op* operations = nullptr;
        std::size_t count = 0;
        if (!m_point.knowsEntry || dwarf_getlocation_attr(attribute, &operation, &inner) != 0 ||
            dwarf_getlocation(&inner, &operations, &count) != 0 || count != 1 || !registerOf(*operations)) {
            throw Unsupported("a location needs a value at the function's entry");
        }
        return [program = translate({operations, count}, &inner)](StackMachine& m) {
            if (m.thread.entry == nullptr) {
                throwOptimisedOut();
            }
            StackMachine atEntry{*m.thread.entry, 0};
            program.front()(atEntry);
            m.stack.push_back(atEntry.value ? atEntry.value->load(atEntry.thread, {}) : atEntry.pop());
        };
    }

    Instruction instructionOf(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
        constexpr std::uint64_t kLargestPiece = 1 << 16;
        const unsigned atom = operation.atom;
        const std::uint64_t number = operation.number;
        if (atom >= DW_OP_lit0 && atom <= DW_OP_lit31) {
            return constant(atom - DW_OP_lit0);
        }
        if (atom >= DW_OP_const1u && atom <= DW_OP_consts) {
            return constant(number);
        }
        Dwarf_Block block;
        if (atom == DW_OP_addr) {
            return constant(number + m_point.bias);
        } else if (atom == DW_OP_addrx || atom == DW_OP_GNU_addr_index) {
            return constant(indexedAddressOf(operation, attribute) + m_point.bias);
        } else if (atom == DW_OP_entry_value || atom == DW_OP_GNU_entry_value) {
            return entryValue(operation, attribute);
        } else if (atom == DW_OP_plus_uconst) {
            return [number](StackMachine& m) {
                Number& top = m.fromTop(0);
                top = apply("+", top,
                            Number::ofInteger(static_cast<std::int64_t>(number)).convertedTo(top.type));
            };
        } else if (const auto base = attributeOf(m_point.function, DW_AT_frame_base);
                   base && atom == DW_OP_fbreg) {
            return offsetFrom(programOf(*base), number);
        } else if (atom == DW_OP_call_frame_cfa) {
            return offsetFrom(frameAddress(), 0);
        } else if (atom == DW_OP_push_object_address) {
            return [](StackMachine& m) { m.object != 0 ? m.push(m.object) : throwOptimisedOut(); };
        } else if (atom == DW_OP_deref || (atom == DW_OP_deref_size && number >= 1 && number <= 8)) {
            return dereference(
                {NumberType::Kind::Unsigned, atom == DW_OP_deref ? 8 : static_cast<unsigned>(number)}, true);
        } else if (atom == DW_OP_stack_value) {
            return [](StackMachine& m) { m.value = placeOfBytes(m.pop().encode()); };
        } else if (atom == DW_OP_implicit_value &&
                   dwarf_getlocation_implicit_value(attribute, &operation, &block) == 0) {
            return [place = placeOfBytes({reinterpret_cast<const char*>(block.data), block.length})](
                       StackMachine& m) { m.value = place; };
        } else if (atom == DW_OP_piece && number <= kLargestPiece) {
            return [number](StackMachine& m) { m.endPiece(number); };
        } else if (atom == DW_OP_GNU_variable_value) {
            return [value = valueOf(dieOf(operation, attribute))](StackMachine& m) {
                m.push(static_cast<std::uint64_t>(value(m.thread, 0)));
            };
        }
        for (Instruction found : {registerInstruction(operation), arithmeticInstruction(atom),
                                  stackInstruction(operation), typedInstruction(operation, attribute)}) {
            if (found) {
                return found;
            }
        }
        throw Unsupported("a location uses DWARF operation " + std::to_string(atom));
    }

    const CodePoint& m_point;
    int m_depth = 0;
};

} // namespace

Place Place::plus(std::int64_t offset) const {
    if (address) {
        return {*address + static_cast<std::uint64_t>(offset)};
    }
    return offset >= 0 && offset < std::ssize(bytes) ? Place{{}, {bytes.begin() + offset, bytes.end()}}
                                                     : Place();
}

Number Place::load(const ThreadView& thread, NumberType type) const {
    std::string found;
    if (address) {
        found = thread.read(*address, type.bytes);
        if (found.size() != type.bytes) {
            throw NoValue("unreadable memory");
        }
    }
    while (found.size() < type.bytes) {
        if (found.size() >= bytes.size() || !bytes[found.size()]) {
            throwOptimisedOut();
        }
        found += *bytes[found.size()];
    }
    return Number::decode(found, type);
}

Locator locatorOf(Dwarf_Die variable, const CodePoint& point) {
    return {Translator(point).locatorOf(variable), placeTermOf(variable, point)};
}

std::vector<LocationRange> rangesOf(Dwarf_Die variable, std::uint64_t bias) {
    auto location = attributeOf(variable, DW_AT_location);
    std::vector<LocationRange> ranges;
    if (!location) {
        ranges.resize(attributeOf(variable, DW_AT_const_value) ? 1 : 0, {{0, 0}, {UINT64_MAX, 0}});
        return ranges;
    }
    forEachLocation(*location, ViewList::of(variable), [&](auto from, auto to, std::span<Dwarf_Op> all) {
        LocationRange range{{from.first + bias, from.second},
                            {to.first == UINT64_MAX ? to.first : to.first + bias, to.second}};
        for (const Dwarf_Op& operation : all) {
            if (const auto number = registerOf(operation);
                number && *number != processor::kSp && std::ranges::count(range.registers, *number) == 0) {
                range.registers.push_back(*number);
            }
            range.computed = range.computed || operation.atom == DW_OP_stack_value ||
                             operation.atom == DW_OP_implicit_value;
            range.needsEntry = range.needsEntry || operation.atom == DW_OP_entry_value ||
                               operation.atom == DW_OP_GNU_entry_value;
        }
        range.isRegister = all.size() == 1 && (all[0].atom == DW_OP_regx ||
                                               (all[0].atom >= DW_OP_reg0 && all[0].atom <= DW_OP_reg31));
        if (!all.empty() && from < to) {
            ranges.push_back(std::move(range));
        }
        return true;
    });
    return ranges;
}

Property propertyOf(Dwarf_Die die, unsigned attribute, const CodePoint& point) {
    const auto found = attributeOf(die, attribute);
    if (!found) {
        return {};
    }
    const auto always = [](const Term& term) { return [term](const Term&) { return term; }; };
    if (const auto variable = referenceOf(die, attribute)) {
        return {Translator(point).valueOf(*variable),
                always(placeTermOf(*variable, point).load(numberTypeOf(typeOf(*variable))).convertedTo({}))};
    }
    if (const auto value = found->form != DW_FORM_sec_offset ? constantOf(die, attribute) : std::nullopt) {
        return {[value](const ThreadView&, std::uint64_t) { return static_cast<std::int64_t>(*value); },
                always(Term::word(static_cast<std::int64_t>(*value)))};
    }
    return {[program = Translator(point).programOf(*found)](const ThreadView& thread, std::uint64_t object) {
                return static_cast<std::int64_t>(wordOf(program, thread, object));
            },
            [found, point](const Term& object) { return propertyTermOf(*found, object, point); }};
}

void visitFrameAddress(const CodePoint& point, const std::function<void(std::span<Dwarf_Op>)>& visit) {
    for (const auto table : {dwfl_module_eh_cfi, dwfl_module_dwarf_cfi}) {
        Dwarf_Addr bias = 0;
        Dwarf_CFI* rules = table(point.module, &bias);
        Dwarf_Frame* found = nullptr;
        if (rules != nullptr && dwarf_cfi_addrframe(rules, point.address - bias, &found) == 0) {
            const std::unique_ptr<Dwarf_Frame, decltype(&std::free)> frame(found, std::free);
            Dwarf_Op* operations = nullptr;
            if (std::size_t count = 0; dwarf_frame_cfa(found, &operations, &count) == 0) {
                visit({operations, count});
                return;
            }
        }
    }
    throw Unsupported("the frame has no description");
}

std::uint64_t indexedAddressOf(Dwarf_Op& operation, Dwarf_Attribute* attribute) {
    Dwarf_Attribute entry;
    Dwarf_Addr address = 0;
    if (dwarf_getlocation_attr(attribute, &operation, &entry) != 0 || dwarf_formaddr(&entry, &address) != 0) {
        throw Unsupported("a location cannot be read");
    }
    return address;
}

std::optional<std::span<Dwarf_Op>>
findLocation(Dwarf_Attribute& attribute, const std::function<bool(std::uint64_t, std::uint64_t)>& accepts) {
    std::optional<std::span<Dwarf_Op>> found;
    forEachLocation(attribute, std::nullopt, [&](auto from, auto to, std::span<Dwarf_Op> operations) {
        if (accepts(from.first, to.first)) {
            found = operations;
        }
        return !found;
    });
    return found;
}

std::optional<std::span<Dwarf_Op>> findLocationInView(Dwarf_Die variable, Dwarf_Attribute& attribute,
                                                      const CodePoint& point) {
    const auto views = point.asGdb ? std::nullopt : ViewList::of(variable);
    if (!views) {
        return std::nullopt;
    }
    const std::pair here(point.address - point.bias, point.view);
    std::span<Dwarf_Op> found;
    forEachLocation(attribute, views, [&](auto from, auto to, std::span<Dwarf_Op> operations) {
        const bool covers = from <= here && here < to;
        found = covers ? operations : found;
        return !covers;
    });
    return found;
}

} // namespace stopline::expression
