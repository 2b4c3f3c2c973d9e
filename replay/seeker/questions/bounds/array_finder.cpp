#include "replay/seeker/questions/bounds/array_finder.h"

#include "gdbmi/debuginfo/locations.h"
#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <dwarf.h>

namespace stopline::bounds {

namespace {

/// Fortran needs no subscripts. Where C takes an address, the program may mean the memory from there on.
std::set<std::string, std::less<>> subscriptedIn(const source::Statement& statement) {
    std::set<std::string, std::less<>> words;
    for (std::size_t i = 0; i < statement.tokens.size(); ++i) {
        std::string word = statement.tokens[i].text;
        if (word == "memset" || word == "memcpy" || word == "memmove") {
            return {};
        }
        if (statement.ignoresCase) {
            std::ranges::transform(word, word.begin(), [](unsigned char c) { return std::tolower(c); });
        }
        if (statement.ignoresCase ||
            (i + 1 < statement.tokens.size() && statement.tokens[i + 1].text == "[")) {
            words.insert(std::move(word));
        }
    }
    return words;
}

/// It has a place of its own in the frame, and is no alias of other memory.
bool liesInFrame(Dwarf_Die variable) {
    const auto at =
        debuginfo::LocationExpression::of(debuginfo::attributeOf(variable, DW_AT_location)).direct();
    return at.kind == debuginfo::Anchor::Kind::FromFrameBase || at.isFrom(processor::kSp) ||
           at.isFrom(processor::kFramePointer);
}

/// The line of a scope's own function at which code stands; 0 unless the code is inlined there.
int lineOfInlinedCall(Dwarf_Die scope, Address code) {
    for (Dwarf_Die child : debuginfo::childrenOf(scope)) {
        if (dwarf_haspc(&child, code) > 0) {
            return debuginfo::tagOf(child) == DW_TAG_lexical_block
                       ? lineOfInlinedCall(child, code)
                       : int(debuginfo::constantOf(child, DW_AT_call_line).value_or(0));
        }
    }
    return 0;
}

} // namespace

std::uint64_t Array::elementBytes() const {
    return std::uint64_t((fortran ? axes.front() : axes.back()).stride);
}

std::uint64_t Array::distanceFromOrigin(Address address) const {
    Range origins{range.begin, range.begin};
    for (const verify::Axis& axis : axes) {
        (axis.first > 0 ? origins.begin : origins.end) -= Address(axis.first * axis.stride);
    }
    return address < origins.begin ? origins.begin - address : std::max(address, origins.end) - origins.end;
}

bool Array::isNearOrigin(Address address) const {
    constexpr std::int64_t kUnrolledBytes = 64;
    const auto row = std::uint64_t(std::max({axes.front().stride, axes.back().stride, kUnrolledBytes}));
    return distanceFromOrigin(address) <= elementBytes() ||
           address - range.begin < std::min(row, range.size() / 2);
}

std::string Array::elementAt(Address address) const {
    auto offset = std::int64_t(address - range.begin);
    return name + verify::subscriptsAt(axes, offset, fortran);
}

std::string Array::shape() const {
    std::string text(debuginfo::nameOf(declaration));
    for (const verify::Axis& axis : axes) {
        if (fortran) {
            const std::string lower = axis.first != 1 ? std::to_string(axis.first) + ":" : "";
            text += &axis == axes.data() ? "(" : ",";
            text += lower + std::to_string(axis.first + axis.length - 1);
        } else {
            text += "[" + std::to_string(axis.length) + "]";
        }
    }
    return fortran ? text + ")" : text;
}

/// gfortran gives a component the line at which it happens to translate the type.
int Array::line() const {
    return fortran && debuginfo::tagOf(declaration) == DW_TAG_member ? 0 : names::lineOf(declaration);
}

/// Takes the arrays out of variables. In an array of records, it enters only the one at `address`.
class ArrayFinder::Collector {
  public:
    /// Without `words`, it takes no members.
    Collector(Address address, const Words* words) : m_address(address), m_words(words) {}

    /// `object.range` has only its begin.
    void add(Array object, Dwarf_Die type, const verify::Surroundings& around) {
        object.fortran = around.fortran;
        if (isRecord(type)) {
            return addMembers(object, object.name + (around.fortran ? "%" : "."), type, around);
        }
        if (debuginfo::tagOf(type) == DW_TAG_string_type && m_words != nullptr &&
            m_words->contains(debuginfo::nameOf(object.declaration))) {
            strings.push_back({object.range.begin, object.range.begin + debuginfo::sizeOf(type).value_or(0)});
        }
        if (debuginfo::tagOf(type) != DW_TAG_array_type || verify::isDescriptor(type)) {
            return;
        }
        object.axes = verify::axesOf(type, 0, around);
        verify::Axis outer{};
        if (!object.axes.empty()) {
            outer = around.fortran ? object.axes.back() : object.axes.front();
        }
        object.range.end = object.range.begin + Address(outer.stride) * Address(outer.length);
        if (outer.length == 0) {
            return;
        }
        object.isNamed = m_words != nullptr && m_words->contains(debuginfo::nameOf(object.declaration));
        if (outer.length > 1 || !object.isPart()) { // old programs write 1 for any length
            arrays.push_back(object);
        }
        const Dwarf_Die element = expression::typeOf(type);
        if (m_words != nullptr && object.range.holds(m_address) && isRecord(element)) {
            object.name = object.elementAt(m_address);
            object.owner = object.range;
            object.isLast = false;
            object.range.begin = m_address - (m_address - object.range.begin) % object.elementBytes();
            add(object, element, around);
        }
    }

    void addMembers(const Array& record, const std::string& prefix, Dwarf_Die type,
                    const verify::Surroundings& around) {
        names::Entries members = debuginfo::childrenOf(type);
        std::erase_if(members,
                      [](Dwarf_Die one) { return dwarf_hasattr(&one, DW_AT_data_member_location) == 0; });
        for (const Dwarf_Die& member : members) {
            const auto start = debuginfo::constantOf(member, DW_AT_data_member_location);
            const auto inner = debuginfo::plainTypeOf(member);
            if (!start || !inner) {
                continue;
            }
            const std::string name(debuginfo::nameOf(member));
            const Array part{prefix + name,
                             member,
                             {record.range.begin + *start},
                             {record.range.begin, record.range.begin + debuginfo::sizeOf(type).value_or(0)},
                             record.isLive,
                             false,
                             record.isLast && &member == &members.back()};
            if (name == "_M_elems" || name == "__elems_") { // std::array
                record.name.empty() ? void() : add(record, *inner, around);
            } else if (m_words != nullptr) {
                name.empty() && isRecord(*inner) ? addMembers(part, prefix, *inner, around)
                                                 : add(part, *inner, around);
            }
        }
    }

    std::vector<Array> arrays;
    std::vector<Range> locals;  ///< also the records
    std::vector<Range> strings; ///< the Fortran strings that the statement names

  private:
    Address m_address;
    const Words* m_words;
};

const ArrayFinder::Words& ArrayFinder::subscriptedAt(Address code) {
    const debuginfo::CodeLine line = m_catalog.image().files().lineAt(code).value_or(debuginfo::CodeLine());
    const auto [known, isNew] = m_subscripted.try_emplace(line.file);
    if (isNew) {
        const std::string text = source::readText(line.file);
        const source::SourceFile file(text, source::formOf(line.file, text));
        known->second[0];
        for (const source::Statement& statement : file.statementsByLine()) {
            known->second[statement.firstLine()] = subscriptedIn(statement);
        }
    }
    return std::prev(known->second.upper_bound(std::max(line.line, 0)))->second;
}

void ArrayFinder::addStatics(ProgramFile* file, Range range, Collector& collector) {
    if (file == nullptr) {
        return;
    }
    for (const ProgramFile::Static& one : file->staticsIn(range)) {
        const Range object = file->objectAt(one.address);
        const bool isWhole = !one.inCommonBlock && object == Range{one.address, one.address + one.bytes};
        if (object.size() != 0 && !debuginfo::nameOf(one.die).empty()) {
            collector.add(
                {std::string(debuginfo::nameOf(one.die)), one.die, {one.address}, isWhole ? Range() : object},
                expression::typeOf(one.die), {.fortran = isFortran(one.die)});
        }
    }
}

void ArrayFinder::addLocals(const Registers& registers, Address code, Collector& collector) {
    const ProgramFile* file = m_catalog.fileAt(code);
    const auto function = file != nullptr ? m_catalog.image().files().functionAt(code) : std::nullopt;
    if (!function) {
        return;
    }
    const auto [known, isNew] = m_aggregates.try_emplace(function->addr);
    if (isNew) {
        std::ranges::copy_if(variablesOf(*function), std::back_inserter(known->second), [](const auto& one) {
            const auto type = debuginfo::plainTypeOf(one.first);
            return type && debuginfo::tagOf(one.first) == DW_TAG_variable &&
                   !debuginfo::nameOf(one.first).empty() &&
                   (debuginfo::tagOf(*type) == DW_TAG_array_type ||
                    debuginfo::tagOf(*type) == DW_TAG_string_type || names::isClass(*type));
        });
    }
    const verify::Surroundings around{
        {file->module(), code, file->bias(), 0, *function},
        {registers, [](unsigned) -> std::string { throw expression::NoValue("not saved"); },
         [this](Address at, std::uint64_t bytes) { return m_catalog.memory().read(at, bytes); }},
        isFortran(*function)};
    const int line = m_catalog.image().files().innermostLineAt(code).line;
    for (auto [variable, scope] : known->second) {
        const Dwarf_Die type = expression::typeOf(variable);
        const std::optional<std::uint64_t> bytes = debuginfo::sizeOf(type);
        bool isLive = dwarf_haspc(&scope, code - file->bias()) > 0;
        if (isLive && !around.fortran) {
            const int call = lineOfInlinedCall(scope, code - file->bias());
            isLive = names::lineOf(variable) < (call != 0 ? call : line);
        }
        if (bytes ? !liesInFrame(variable) : !isLive) {
            continue;
        }
        try {
            if (const auto address = expression::storageOf(variable, around.point)(around.thread).address) {
                collector.locals.push_back({*address, *address + bytes.value_or(0)});
                collector.add({std::string(debuginfo::nameOf(variable)), variable, {*address}, {}, isLive},
                              type, around);
            }
        } catch (const std::runtime_error&) {
            continue; // it has no location here
        }
    }
    // Variables of different scopes can share memory and even instructions, and so do equivalences.
    for (Array& array : collector.arrays) {
        for (const Range other : collector.locals) {
            if (!array.isPart() && other.begin < array.range.end && other.end > array.range.begin &&
                !array.covers(other)) {
                array.owner = other;
            }
        }
    }
}

std::vector<Array> ArrayFinder::near(const Site& site, const Registers& registers, Address base,
                                     Address address) {
    constexpr Address kReach = 4096;
    Collector collector(address, &subscriptedAt(site.instruction));
    const Address anchor = base + Address(site.access.address.offset);
    if (site.kind == Site::Kind::Static) {
        ProgramFile* file = m_catalog.fileAt(anchor);
        addStatics(file != nullptr ? file : m_catalog.fileAt(address),
                   {std::min(anchor, address) - kReach, std::max(anchor, address) + kReach}, collector);
    } else if (site.kind == Site::Kind::Frame) {
        addLocals(registers, site.instruction, collector);
    } else if (site.pointee) {
        const auto bytes =
            std::max<std::int64_t>(std::int64_t(debuginfo::sizeOf(site.pointee->type).value_or(0)), 1);
        const Address record = address - Address((std::int64_t(address - base) % bytes + bytes) % bytes);
        const bool fortran = isFortran(site.pointee->type);
        collector.addMembers({.range = {record}, .isLast = !fortran},
                             record == base ? site.pointee->prefix : "", site.pointee->type,
                             {.fortran = fortran});
        // C allocates records with more room for their last array.
        std::erase_if(collector.arrays, [](const Array& one) { return one.isLast; });
    }
    // A substring is indexed like an element, and its constant can lie just before the string.
    const bool isSubstring = std::ranges::any_of(collector.strings, [&](Range one) {
        constexpr Address kFoldedBytes = 16;
        return one.holds(address) && Range{one.begin - kFoldedBytes, one.end}.holds(anchor);
    });
    return isSubstring ? std::vector<Array>() : std::move(collector.arrays);
}

std::optional<Array> ArrayFinder::holding(const Registers& registers, Address address) {
    constexpr std::size_t kMostFrames = 64;
    Collector collector(address, nullptr);
    const Address sp = registers.at(processor::kSp) - processor::kRedZone;
    if (ProgramFile* file = m_catalog.fileAt(address)) {
        addStatics(file, {address, address + 1}, collector);
    } else if (address - sp < UINT32_MAX) {
        const auto frames = m_catalog.image().files().frameStates(
            {registers, [this](Address at) { return m_catalog.memory().word(at); }}, kMostFrames);
        const auto frame =
            std::ranges::find_if(frames, [address](const auto& one) { return address < one.cfa; });
        if (frame != frames.end()) {
            addLocals(frame->registers, frame->code, collector);
        }
    }
    std::erase_if(collector.arrays,
                  [address](const Array& one) { return !one.range.holds(address) || !one.isLive; });
    return collector.arrays.empty()
               ? std::nullopt
               : std::optional(
                     std::ranges::max(collector.arrays, {}, [](const Array& one) { return one.range.end; }));
}

} // namespace stopline::bounds
