#include "replay/seeker/questions/lines/named_cell.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/search/stops/site_conditions.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::seek {

namespace {

/// With its offset from the start of the structure, also in a base class or an anonymous member.
std::optional<BitField> bitFieldOf(Dwarf_Die type, const std::string& name) {
    for (const Dwarf_Die member : debuginfo::childrenOf(type)) {
        const int tag = debuginfo::tagOf(member);
        const std::uint64_t start = 8 * debuginfo::constantOf(member, DW_AT_data_member_location).value_or(0);
        const auto bits = debuginfo::constantOf(member, DW_AT_bit_size);
        if (tag == DW_TAG_member && bits && debuginfo::nameOf(member) == name) {
            const expression::NumberType number = expression::numberTypeOf(expression::typeOf(member));
            std::uint64_t offset = debuginfo::constantOf(member, DW_AT_data_bit_offset).value_or(start);
            if (const auto fromTop = debuginfo::constantOf(member, DW_AT_bit_offset)) { // before DWARF 5
                offset += 8 * std::uint64_t{number.bytes} - *fromTop - *bits;
            }
            return BitField{.offset = offset,
                            .bits = *bits,
                            .isSigned = number.kind == expression::NumberType::Kind::Signed};
        }
        if (tag == DW_TAG_inheritance ||
            (tag == DW_TAG_member && !bits && debuginfo::nameOf(member).empty())) {
            if (auto inner = bitFieldOf(expression::typeOf(member), name)) {
                inner->offset += start;
                return inner;
            }
        }
    }
    return std::nullopt;
}

/// Among the words that an address is computed from, the pointer that lies nearest below it.
void findBasePointer(const expression::Term& term, const expression::ThreadView& thread, Address address,
                     std::pair<Address, Address>& valueAndPlace) {
    constexpr Address kLeastPointer = 1 << 16;
    if (term->kind == expression::Term::Kind::Load && term->type.bytes == sizeof(Address)) {
        if (const Address value = term(thread).bits(); kLeastPointer <= value && value <= address) {
            valueAndPlace = std::max(valueAndPlace, std::pair(value, term->operands.front()(thread).bits()));
        }
        return;
    }
    for (const expression::Term& operand : term->operands) {
        findBasePointer(operand, thread, address, valueAndPlace);
    }
}

std::optional<NamedCell> namedCellIn(const expression::Scope& scope, const expression::ThreadView& thread,
                                     const std::string& text, Address address, std::uint64_t size) {
    NamedCell cell;
    std::optional<expression::Object> object;
    const std::vector<source::Token> tokens = source::scanC(text);
    const std::string selector = tokens.size() > 2 && !scope.fortran ? tokens[tokens.size() - 2].text : "";
    if (selector == "." || selector == "->") {
        object = expression::compileObject(text.substr(0, text.rfind(selector)), scope);
        object = object && object->isPointer() ? object->target() : object;
        cell.field = object ? bitFieldOf(object->type, tokens.back().text) : std::nullopt;
    }
    object = cell.field ? object : expression::compileObject(text, scope);
    if (!object || object->storage.address.isMissing()) {
        return std::nullopt;
    }
    const Address start = object->storage.address(thread).bits();
    if (cell.field) {
        cell.field->offset += 8 * (start - address);
        cell.field->names = expression::namesIn({tokens, false});
    }
    const bool isThere =
        cell.field ? cell.field->offset < 8 * size && cell.field->offset + cell.field->bits <= 8 * size
                   : start == address;
    if (!isThere) {
        return std::nullopt;
    }
    std::pair<Address, Address> base;
    findBasePointer(object->storage.address, thread, address, base);
    cell.pointer = base.second;
    return cell;
}

} // namespace

std::string BitField::valueIn(const std::string& cell) const {
    constexpr std::uint64_t kWordBits = 64;
    std::uint64_t word = 0;
    cell.copy(reinterpret_cast<char*>(&word), sizeof word);
    word <<= kWordBits - offset - bits;
    word = isSigned ? std::uint64_t(std::int64_t(word) >> (kWordBits - bits)) : word >> (kWordBits - bits);
    return {reinterpret_cast<const char*>(&word), std::min(cell.size(), sizeof word)};
}

bool BitField::isSparedBy(const source::Statement& statement) const {
    const std::vector<expression::AssignedName> assigned = expression::assignedWithCounters(statement);
    const auto isMember = [](const expression::AssignedName& one) { return one.part != one.variable; };
    const auto isOnTheWay = [this](const expression::AssignedName& one) { return names.contains(one.part); };
    return std::ranges::any_of(assigned, isMember) && std::ranges::none_of(assigned, isOnTheWay);
}

NamedCell NamedCell::find(ProgramImage& image, Probe& probe, const std::string& expression, Address address,
                          std::uint64_t size) {
    constexpr std::size_t kMostFrames = 64;
    if (expression.empty()) {
        return {};
    }
    expression::ThreadView thread = viewOfHit({}, probe);
    const debuginfo::ThreadState state{thread.registers,
                                       [&probe](Address word) { return probe.memory().word(word); }};
    for (const debuginfo::FrameState& frame : image.files().frameStates(state, kMostFrames)) {
        if (image.functionAt(frame.code) == nullptr) {
            continue;
        }
        thread.registers = frame.registers;
        try {
            const auto scope = expression::Scope::ofCondition(image.files(), frame.code);
            if (const auto cell = namedCellIn(scope, thread, expression, address, size)) {
                return *cell;
            }
        } catch (const std::runtime_error&) { // the expression has no meaning or no value in this frame
            continue;
        }
    }
    return {};
}

} // namespace stopline::seek
