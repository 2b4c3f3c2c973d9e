#include "replay/seeker/questions/process_state/python_reader.h"

#include "gdbmi/base/process/process_maps.h"
#include "replay/seeker/questions/process_state/variable_names.h"

#include <algorithm>

#include <charconv>

namespace stopline::verify {

namespace {

using expression::NumberType;

// Offsets in every object, and in those of variable size.
constexpr Address kObjectType = 8;
constexpr Address kObjectBody = 16;
constexpr Address kObjectItems = 24;
// Offsets and flags of a type.
constexpr Address kTypeName = 24;
constexpr Address kTypeFlags = 168;
constexpr Address kTypeDictionaryOffset = 288;
enum TypeFlag : std::uint32_t {
    InlineValues = 1U << 2,
    ManagedDictionary = 1U << 4,
    HeapType = 1U << 9,
    IsInteger = 1U << 24,
    IsList = 1U << 25,
    IsTuple = 1U << 26,
    IsBytes = 1U << 27,
    IsString = 1U << 28,
    IsDictionary = 1U << 29,
    IsType = 1U << 31,
};

/// By NumPy's letter for the kind of a type.
std::optional<NumberType> numberTypeOfKind(char kind, std::uint64_t bytes) {
    if (bytes == 0 || bytes > 8 || std::string_view("biuf").find(kind) == std::string_view::npos ||
        (kind == 'f' && bytes < 4)) {
        return std::nullopt;
    }
    if (kind == 'f') {
        return NumberType{NumberType::Kind::Real, unsigned(bytes)};
    }
    return NumberType{kind == 'i' ? NumberType::Kind::Signed : NumberType::Kind::Unsigned, unsigned(bytes)};
}

/// By the letter that the modules `struct`, `array` and `numpy` have for a type of C.
std::optional<NumberType> numberTypeOfLetter(char letter) {
    using enum NumberType::Kind;
    static const std::map<char, NumberType> types{
        {'d', {Real, 8}},     {'f', {Real, 4}},     {'b', {Signed, 1}},   {'h', {Signed, 2}},
        {'i', {Signed, 4}},   {'l', {Signed, 8}},   {'q', {Signed, 8}},   {'B', {Unsigned, 1}},
        {'H', {Unsigned, 2}}, {'I', {Unsigned, 4}}, {'L', {Unsigned, 8}}, {'Q', {Unsigned, 8}},
        {'?', {Unsigned, 1}}};
    const auto found = types.find(letter);
    return found != types.end() ? std::optional(found->second) : std::nullopt;
}

/// The width of an index in a dictionary with `size` slots.
std::uint64_t dictionaryIndexBytes(std::uint64_t size) {
    if (size <= 0xff) {
        return 1;
    }
    return size <= 0xffff ? 2 : 4;
}

Address sharedKeysOffset(int minor) {
    if (minor == 11) {
        return 872;
    }
    return minor < 15 ? 880 : 888;
}

} // namespace

/// A damaged object can claim any length. The items of a sound one lie in mapped memory.
std::uint64_t PythonReader::fitting(Address items, std::uint64_t count, std::uint64_t itemBytes) const {
    Address end = items;
    while ((end - items) / itemBytes < count) {
        const std::optional<Address> further = m_space.mappedEnd(end);
        if (!further) {
            return 0;
        }
        end = *further;
    }
    return count;
}

std::uint64_t PythonReader::flagsOf(Address object) {
    return word(word(object + kObjectType) + kTypeFlags);
}

std::string PythonReader::stringAt(Address object) {
    constexpr Address kState = 32;
    constexpr std::uint64_t kCompact = 1 << 5;
    constexpr std::uint64_t kAscii = 1 << 6;
    const std::uint64_t state = word(object + kState);
    const Address asciiHeader = m_layout.minor < 12 ? 48 : 40;
    const Address unicodeHeader = m_layout.minor < 12 ? 72 : 56;
    const Address header = (state & kAscii) != 0 ? asciiHeader : unicodeHeader;
    return (flagsOf(object) & IsString) == 0 || (state & kCompact) == 0
               ? std::string()
               : m_space.read(object + header,
                              fitting(object + header, word(object + kObjectBody) * (state >> 2 & 7), 1));
}

/// A large one is given by its digits of 30 bits.
std::string PythonReader::integerAt(Address object) {
    const auto size = std::int64_t(word(object + kObjectBody));
    const bool negative = m_layout.minor < 12 ? size < 0 : (size & 3) == 2;
    const auto magnitude = negative ? -size : size;
    const std::uint64_t count = m_layout.minor < 12 ? std::uint64_t(magnitude) : std::uint64_t(size) >> 3;
    const auto digit = [&](std::uint64_t i) {
        return i < count ? word(object + kObjectItems + 4 * i) & 0x3fff'ffff : 0;
    };
    std::string text =
        (negative ? "-" : "") + std::to_string(digit(0) | digit(1) << 30 | (digit(2) & 15) << 60);
    const std::uint64_t digits = fitting(object + kObjectItems, count, 4);
    for (std::uint64_t i = count == 3 && digit(2) < 16 ? 3 : 2; i < digits; ++i) {
        text += ':' + std::to_string(digit(i));
    }
    return text;
}

/// Instances of a class share their keys, and have the values apart.
PythonReader::Items PythonReader::itemsOf(Address keys, Address values) {
    const bool old = m_layout.minor < 11;
    const std::uint64_t size = word(keys + 8);
    const Address entries =
        old ? keys + 40 + size * dictionaryIndexBytes(size) : keys + 32 + (Address{1} << (size >> 8 & 63));
    const bool hasHashes = old || (size >> 16 & 0xff) == 0;
    Items items;
    const Address countField = keys + (old ? 32 : 24);
    const std::uint64_t entryBytes = hasHashes ? 24 : 16;
    const std::uint64_t count = keys != 0 ? fitting(entries, word(countField), entryBytes) : 0;
    for (std::uint64_t i = 0; i < count; ++i) {
        const Address key = hasHashes ? entries + 24 * i + 8 : entries + 16 * i;
        if (const Address value =
                word(values != 0 ? values + (m_layout.minor < 13 ? 0 : 8) + 8 * i : key + 8);
            value != 0) {
            items.emplace_back(word(key), value);
        }
    }
    return items;
}

PythonReader::Items PythonReader::itemsOf(Address dictionary) {
    return dictionary != 0 && (flagsOf(dictionary) & IsDictionary) != 0
               ? itemsOf(word(dictionary + 32), word(dictionary + 40))
               : Items();
}

PythonReader::Items PythonReader::attributesOf(Address object) {
    const Address type = word(object + kObjectType);
    if (m_layout.minor < 11 || (flagsOf(object) & ManagedDictionary) == 0) {
        const auto offset = std::int64_t(word(type + kTypeDictionaryOffset));
        return offset > 0 ? itemsOf(word(object + Address(offset))) : Items();
    }
    const Address dictionary = word(object - 24);
    const Address sharedKeys = word(type + sharedKeysOffset(m_layout.minor));
    if (dictionary != 0 && dictionary % 2 == 0) {
        return itemsOf(dictionary);
    }
    Address values = 0;
    if (m_layout.minor == 11) {
        values = word(object - 32);
    } else if (m_layout.minor == 12) {
        values = dictionary + dictionary % 2;
    } else if ((flagsOf(object) & InlineValues) != 0) {
        values = object + kObjectBody;
    }
    return values != 0 ? itemsOf(sharedKeys, values) : Items();
}

/// A view with gaps stands for the array that it is a part of.
void PythonReader::readArray(Address object, PythonObject& array) {
    constexpr std::uint64_t kMostAxes = 64;
    constexpr std::uint64_t kContiguous = 3; // in the order of C or of Fortran
    const std::uint64_t flags = word(object + 64);
    const char kind = char(word(word(object + 56) + 24));
    if ((flags & kContiguous) == 0 || kind == 'O') {
        array.parts.push_back({".base", word(object + 48)});
        return;
    }
    std::uint64_t bytes = 0;
    std::uint64_t elements = 1;
    for (std::uint64_t i = 0; i < std::min(word(object + 24) & 0xffff'ffff, kMostAxes); ++i) {
        const std::uint64_t length = word(word(object + 32) + 8 * i);
        const std::uint64_t stride = word(word(object + 40) + 8 * i);
        array.axes.push_back({0, std::int64_t(length), std::max<std::int64_t>(std::int64_t(stride), 1)});
        array.text += (i == 0 ? "" : " x ") + std::to_string(length);
        bytes = length > 1 || (bytes == 0 && elements == 1) ? std::max(bytes, length * stride) : bytes;
        elements *= length;
    }
    if ((flags & 1) == 0) {
        array.axes.clear();
    }
    if (elements != 0) {
        array.data = {word(object + kObjectBody), word(object + kObjectBody) + bytes};
        array.element = array.axes.empty() ? std::nullopt : numberTypeOfKind(kind, bytes / elements);
    }
}

std::string PythonReader::typeOf(Address object) {
    constexpr std::uint64_t kLongestName = 64;
    const std::string name = m_space.read(word(word(object + kObjectType) + kTypeName), kLongestName);
    return name.substr(0, name.find('\0'));
}

std::optional<expression::Number> PythonReader::numberAt(Address object) {
    if ((flagsOf(object) & IsInteger) != 0) {
        const std::string text = integerAt(object);
        std::int64_t value = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
        const bool fits = error == std::errc() && end == text.data() + text.size();
        return fits ? std::optional(expression::Number::ofInteger(value)) : std::nullopt;
    }
    static const std::map<std::string, char> letters{
        {"float", 'd'},       {"numpy.float64", 'd'}, {"numpy.float32", 'f'}, {"numpy.int64", 'l'},
        {"numpy.int32", 'i'}, {"numpy.bool", '?'},    {"numpy.bool_", '?'}};
    const auto letter = letters.find(typeOf(object));
    const std::optional<NumberType> type =
        letter != letters.end() ? numberTypeOfLetter(letter->second) : std::nullopt;
    if (!type) {
        return std::nullopt;
    }
    return expression::Number::decode(m_space.read(object + kObjectBody, type->bytes), *type);
}

std::optional<StridedArray> PythonReader::arrayAt(Address object) {
    constexpr std::uint64_t kMostAxes = 64;
    const std::string type = typeOf(object);
    if (type == "array.array") {
        const std::optional<NumberType> element = numberTypeOfLetter(char(word(word(object + 40))));
        if (!element) {
            return std::nullopt;
        }
        return StridedArray{
            .data = word(object + kObjectItems),
            .element = *element,
            .dimensions = {{.length = std::int64_t(word(object + kObjectBody)), .stride = element->bytes}}};
    }
    if (type != "numpy.ndarray") {
        return std::nullopt;
    }
    const std::uint64_t letters = word(word(object + 56) + 24); // the kind, the type and the byte order
    const std::optional<NumberType> element = numberTypeOfLetter(char(letters >> 8U));
    if (!element || char(letters >> 16U) == '>') {
        return std::nullopt;
    }
    StridedArray array{.data = word(object + kObjectBody), .element = *element};
    for (std::uint64_t i = 0; i < std::min(word(object + 24) & 0xffff'ffff, kMostAxes); ++i) {
        array.dimensions.push_back({.length = std::int64_t(word(word(object + 32) + 8 * i)),
                                    .stride = std::int64_t(word(word(object + 40) + 8 * i))});
    }
    return array;
}

std::vector<PythonObject::Part> PythonReader::variablesOfModule(Address module) {
    return variablesIn(word(module + kObjectBody));
}

PythonObject PythonReader::read(Address object) {
    constexpr NumberType kDouble{NumberType::Kind::Real};
    PythonObject found;
    found.type = typeOf(object);
    const std::uint64_t flags = flagsOf(object);
    const std::uint64_t size = word(object + kObjectBody);
    if ((flags & IsInteger) != 0) {
        found.text = integerAt(object);
    } else if (found.type == "float" || found.type == "numpy.float64" || found.type == "complex") {
        found.text =
            numberText(m_space.read(object + kObjectBody, 8), kDouble) +
            (found.type == "complex" ? ", " + numberText(m_space.read(object + kObjectItems, 8), kDouble)
                                     : "");
    } else if (found.type == "numpy.int64" || found.type == "numpy.int32" || found.type == "numpy.float32") {
        const NumberType type = *numberTypeOfKind(found.type[6], found.type.ends_with("64") ? 8 : 4);
        found.text = numberText(m_space.read(object + kObjectBody, type.bytes), type);
    } else if ((flags & (IsString | IsBytes)) != 0) {
        found.text = '\'' +
                     ((flags & IsString) != 0 ? stringAt(object)
                                              : m_space.read(object + 32, fitting(object + 32, size, 1))) +
                     '\'';
    } else if ((flags & (IsList | IsTuple)) != 0) {
        const Address items =
            (flags & IsList) != 0 ? word(object + kObjectItems) : object + (m_layout.minor < 14 ? 24 : 32);
        for (std::uint64_t i = 0, count = fitting(items, size, 8); i < count; ++i) {
            found.parts.push_back({'[' + std::to_string(i) + ']', word(items + 8 * i)});
        }
    } else if ((flags & IsDictionary) != 0) {
        for (const auto& [key, value] : itemsOf(object)) {
            const bool plain = (flagsOf(key) & (IsString | IsInteger)) != 0;
            found.parts.push_back(
                {'[' + (plain ? read(key).text : '#' + std::to_string(found.parts.size())) + ']', value});
        }
    } else if (found.type == "numpy.ndarray") {
        readArray(object, found);
    } else if (found.type == "bytearray" || found.type == "array.array") {
        const std::uint64_t unit = found.type == "bytearray" ? 1 : word(word(object + 40)) >> 32;
        const Address data = word(object + (found.type == "bytearray" ? 40 : kObjectItems));
        found.data = {data, data + size * unit};
        found.axes = {{0, std::int64_t(size), std::max<std::int64_t>(std::int64_t(unit), 1)}};
        found.text = std::to_string(size);
    } else if (found.type == "cell") {
        found.parts.push_back({"", size});
    } else if ((flags & (HeapType | IsType)) == HeapType && found.type.find('.') == std::string::npos) {
        for (const auto& [key, value] : attributesOf(object)) {
            found.parts.push_back({'.' + stringAt(key), value});
        }
    }
    return found;
}

Address PythonReader::codeOf(Address frame) {
    return word(frame + m_layout.frameCode) & ~Address{7};
}

std::string PythonReader::functionOf(Address frame) {
    return stringAt(word(codeOf(frame) + m_layout.codeFile + sizeof frame));
}

bool PythonReader::isFrozen(Address frame) {
    return stringAt(word(codeOf(frame) + m_layout.codeFile)).starts_with("<frozen ");
}

std::vector<PythonObject::Part> PythonReader::localsOf(Address frame) {
    const Address names = word(codeOf(frame) + m_layout.codeFile - (m_layout.minor < 11 ? 32 : 16));
    std::vector<PythonObject::Part> locals = read(names).parts;
    for (std::size_t i = 0; i < locals.size(); ++i) {
        locals[i] = {stringAt(locals[i].object), word(frame + m_layout.frameVariables + 8 * i) & ~Address{7}};
    }
    return locals;
}

Address PythonReader::globalsOf(Address frame) {
    Address offset = 24;
    if (m_layout.minor < 11) {
        offset = 48;
    } else if (m_layout.minor == 11) {
        offset = 8;
    }
    return word(frame + offset);
}

std::vector<PythonObject::Part> PythonReader::variablesIn(Address dictionary) {
    std::vector<PythonObject::Part> variables;
    for (const auto& [key, value] : itemsOf(dictionary)) {
        if (std::string name = stringAt(key); !name.starts_with("__")) {
            variables.push_back({std::move(name), value});
        }
    }
    return variables;
}

} // namespace stopline::verify
