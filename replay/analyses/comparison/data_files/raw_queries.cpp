// Finds a NaN or a named element in a raw file.
#include "replay/analyses/comparison/data_files/queries.h"
#include "replay/analyses/comparison/data_files/raw_file.h"

#include <charconv>
#include <cstdlib>

namespace stopline::data_files {

namespace {

/// True if the bytes overlap the length before or after a Fortran record. Nothing unless the whole file
/// consists of records whose lengths have this byte order.
std::optional<bool> overlapsRecordLength(RawFile& file, std::uint64_t offset, std::uint64_t bytes,
                                         bool isSwapped) {
    constexpr std::uint64_t kLengthBytes = 4;
    bool overlaps = false;
    const auto lengthAt = [&](std::uint64_t at) {
        overlaps = overlaps || (at < offset + bytes && offset < at + kLengthBytes);
        // It is negative in the parts of a long record.
        const auto length = numberAt<std::int32_t>(file.read(at, kLengthBytes), 0, isSwapped);
        return std::uint64_t(std::abs(std::int64_t(length)));
    };
    if (lengthAt(0) == 0) {
        return std::nullopt;
    }
    std::uint64_t record = 0;
    while (record < file.size()) {
        const std::uint64_t length = lengthAt(record);
        record += length + 2 * kLengthBytes;
        if (lengthAt(record - kLengthBytes) != length) {
            return std::nullopt;
        }
    }
    return record == file.size() ? std::optional(overlaps) : std::nullopt;
}

/// The type of the NaN whose sign is in the byte at `sign`. A double is preferred, as its pattern is longer.
Element::Type nanWithSignAt(std::string_view bytes, std::size_t sign, bool isSwapped) {
    for (const Element::Type type : {Element::Type::Double, Element::Type::Float}) {
        const std::size_t before = isSwapped ? 0 : widthOf(type) - 1;
        if (sign >= before && isDefaultNan(realAt(bytes, sign - before, type, isSwapped))) {
            return type;
        }
    }
    return Element::Type::None;
}

} // namespace

// The bits of a NaN need no type. Only where they are aligned and in the host's order are they taken for a
// number, which the caller still has to find in a write.
Answer findRawNan(const Request& request) {
    constexpr std::uint64_t kPieceBytes = 1 << 20;
    constexpr std::uint8_t kSignBit = 0x80;
    RawFile file(request.path);
    Answer answer;
    for (std::uint64_t from = 0; from < file.size(); from += kPieceBytes) {
        const std::string bytes = file.read(from, kPieceBytes + sizeof(double));
        for (std::size_t sign = 0; sign < bytes.size(); ++sign) {
            if ((std::uint8_t(bytes[sign]) | kSignBit) != UINT8_MAX) {
                continue;
            }
            const Element::Type type = nanWithSignAt(bytes, sign, false);
            if (type != Element::Type::None && (sign + 1) % sizeof(float) == 0) {
                return {.element = file.elementAt(from + sign + 1 - widthOf(type), type)};
            }
            if (type != Element::Type::None || nanWithSignAt(bytes, sign, true) != Element::Type::None) {
                answer.gap = "it has bytes of an unknown type";
            }
        }
    }
    return answer;
}

Answer readRaw(const Request& request) {
    const std::string& text = request.variable;
    const std::string name = text.substr(0, text.find('@'));
    const Element::Type type = name == "float" ? Element::Type::Float : Element::Type::Double;
    const std::size_t width = widthOf(type);
    std::uint64_t offset = 0;
    bool isValid = request.indices.size() == 1;
    if (name != text) {
        const auto [end, error] =
            std::from_chars(text.data() + name.size() + 1, text.data() + text.size(), offset);
        isValid = error == std::errc() && *end == '\0' && request.indices.empty();
    }
    if (!isValid || (name != "float" && name != "double")) {
        return {.gap = isNpy(request.path)
                           ? "name an element as FILE:data[3,10,7]"
                           : "it is neither NetCDF nor HDF5; name an element as FILE:double[INDEX] or "
                             "FILE:double@BYTE, or the same with float"};
    }
    RawFile file(request.path);
    if (name == text) {
        if (const std::uint64_t length = file.size() / width; request.indices.front() >= length) {
            return {.gap = "it has " + std::to_string(length) + " such elements, and indices begin at 0"};
        }
        offset = request.indices.front() * width;
    } else if (file.read(offset, width).size() != width) {
        return {.gap = "it has only " + std::to_string(file.size()) + " bytes"};
    }
    const std::optional<bool> native = overlapsRecordLength(file, offset, width, false);
    const std::optional<bool> swapped =
        native ? std::nullopt : overlapsRecordLength(file, offset, width, true);
    if (native.value_or(false) || swapped.value_or(false)) {
        return {.gap =
                    "these bytes include the length of a Fortran record; give a byte offset, such as FILE:" +
                    name + "@4"};
    }
    return {file.elementAt(offset, type, swapped.has_value())};
}

} // namespace stopline::data_files
