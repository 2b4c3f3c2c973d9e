// The format of numpy.save.
#include "replay/analyses/comparison/data_files/raw_file.h"
#include "replay/analyses/comparison/data_files/variable.h"

#include <charconv>
#include <memory>
#include <numeric>

namespace stopline::data_files {

namespace {

struct NpyType {
    std::string_view code;
    Element::Type type;
    std::size_t width;
    double (*read)(std::string_view bytes, std::size_t offset, bool isSwapped);
};

template <typename Number>
constexpr NpyType npyType(std::string_view code, Element::Type type = Element::Type::Integer) {
    return {code, type, sizeof(Number), [](std::string_view bytes, std::size_t offset, bool isSwapped) {
                return double(numberAt<Number>(bytes, offset, isSwapped));
            }};
}

constexpr std::array kNpyTypes{npyType<double>("f8", Element::Type::Double),
                               npyType<float>("f4", Element::Type::Float),
                               npyType<double>("c16", Element::Type::Double),
                               npyType<float>("c8", Element::Type::Float),
                               npyType<std::int64_t>("i8"),
                               npyType<std::int32_t>("i4"),
                               npyType<std::int16_t>("i2"),
                               npyType<std::int8_t>("i1"),
                               npyType<std::uint64_t>("u8"),
                               npyType<std::uint32_t>("u4"),
                               npyType<std::uint16_t>("u2"),
                               npyType<std::uint8_t>("u1"),
                               npyType<std::uint8_t>("b1")};

std::string_view npyEntry(std::string_view header, std::string_view opening, char closing) {
    const std::size_t at = header.find(opening);
    header.remove_prefix(at != std::string_view::npos ? at + opening.size() : header.size());
    return header.substr(0, header.find(closing));
}

Indices npyShape(std::string_view list) {
    Indices shape;
    for (std::size_t at = 0; at < list.size(); ++at) {
        if (list[at] >= '0' && list[at] <= '9') {
            at = std::size_t(std::from_chars(&list[at], list.data() + list.size(), shape.emplace_back()).ptr -
                             list.data());
        }
    }
    return shape;
}

} // namespace

bool isNpy(const std::string& path) {
    return RawFile(path).read(0, 6) == "\x93NUMPY";
}

std::optional<Variables> openNpy(const std::string& path) {
    constexpr std::uint64_t kVersionAt = 6;
    constexpr std::uint64_t kLengthAt = 8;
    if (!isNpy(path)) {
        return std::nullopt;
    }
    const auto file = std::make_shared<RawFile>(path);
    const std::uint64_t headerAt = kLengthAt + (file->read(kVersionAt, 1) == "\1" ? 2 : 4);
    const std::string header =
        file->read(headerAt, numberAt<std::uint16_t>(file->read(kLengthAt, 2), 0, false));
    const std::string_view code = npyEntry(header, "'descr': '", '\'');
    const auto* const type = std::ranges::find(kNpyTypes, code.substr(code.empty() ? 0 : 1), &NpyType::code);
    if (type == kNpyTypes.end()) {
        return std::nullopt;
    }
    Variable one{.name = std::string(kNpyVariable),
                 .type = type->type,
                 .shape = npyShape(npyEntry(header, "'shape': (", ')')),
                 .isColumnMajor = npyEntry(header, "'fortran_order': ", ',') == "True"};
    if (one.isColumnMajor) {
        std::ranges::reverse(one.shape);
    }
    if (type->code.starts_with('c')) {
        one.shape.push_back(2);
    }
    const std::uint64_t dataAt = headerAt + header.size();
    if (one.length() > file->size() || dataAt + one.length() * type->width != file->size()) {
        return std::nullopt;
    }
    // The pieces of a variable are contiguous.
    one.readBlock = [=, isSwapped = code.starts_with('>')](const Indices& start, const Indices& count,
                                                           double* values) {
        const std::uint64_t total =
            std::accumulate(count.begin(), count.end(), std::uint64_t{1}, std::multiplies());
        const std::string bytes =
            file->read(dataAt + one.positionOf(start) * type->width, total * type->width);
        for (std::uint64_t i = 0; i < total; ++i) {
            values[i] = type->read(bytes, i * type->width, isSwapped);
        }
        return true;
    };
    one.readBytes = [=] { return file->read(dataAt, file->size()); };
    return Variables{{one.name, one}};
}

} // namespace stopline::data_files
