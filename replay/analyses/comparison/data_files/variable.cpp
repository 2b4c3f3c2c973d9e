#include "replay/analyses/comparison/data_files/variable.h"

#include "replay/analyses/comparison/data_files/raw_file.h"

#include <algorithm>
#include <cmath>
#include <stdexcept>

namespace stopline::data_files {

namespace {

/// The attributes by which NetCDF's conventions mark missing data and pack values.
[[maybe_unused]] Variables withConventions(Variables all) {
    for (auto& entry : all) {
        Variable& one = entry.second;
        const auto valuesOf = [&](const char* attribute) {
            const auto found = all.find(one.name + attribute);
            const bool isNumber = found != all.end() && found->second.type != Element::Type::None &&
                                  found->second.length() != 0;
            return isNumber ? found->second.readPiece(0) : std::vector<double>();
        };
        std::ranges::copy(valuesOf("@_FillValue"), std::back_inserter(one.fills));
        std::ranges::copy(valuesOf("@missing_value"), std::back_inserter(one.fills));
        const std::vector<double> factor = valuesOf("@scale_factor");
        const std::vector<double> offset = valuesOf("@add_offset");
        one.factor = factor.size() == 1 ? factor.front() : 1;
        one.offset = offset.size() == 1 ? offset.front() : 0;
        if (one.type == Element::Type::Integer && (factor.size() == 1 || offset.size() == 1)) {
            one.type = Element::Type::Float;
            one.quantum = std::abs(one.factor);
        }
    }
    return all;
}

} // namespace

Variable attributeOf(const std::string& name, Element::Type type, std::vector<double> values) {
    Variable one{.name = name, .role = Variable::Role::Attribute, .type = type};
    one.shape = values.size() == 1 ? Indices() : Indices{values.size()};
    one.readBlock = [all = std::move(values)](const Indices& start, const Indices& count, double* out) {
        std::copy_n(all.data() + (start.empty() ? 0 : start.front()), count.empty() ? 1 : count.front(), out);
        return true;
    };
    return one;
}

std::uint64_t Variable::positionOf(const Indices& indices) const {
    std::uint64_t position = 0;
    for (std::size_t axis = 0; axis < shape.size(); ++axis) {
        position = position * shape[axis] + indices[axis];
    }
    return position;
}

std::string Variable::textAt(Indices indices) const {
    if (isColumnMajor) {
        std::ranges::reverse(indices);
    }
    std::string text;
    for (const std::uint64_t index : indices) {
        text += text.empty() ? '[' : ',';
        text += std::to_string(index);
    }
    return text.empty() ? name : name + text + ']';
}

std::uint64_t Variable::length() const {
    std::uint64_t product = 1;
    for (const std::uint64_t extent : shape) {
        if (__builtin_mul_overflow(product, extent, &product)) {
            throw std::runtime_error("the shape of " + name + " is damaged");
        }
    }
    return product;
}

Indices Variable::indicesOf(std::uint64_t position) const {
    Indices indices(shape.size());
    for (std::size_t axis = shape.size(); axis-- > 0; position /= shape[axis]) {
        indices[axis] = position % shape[axis];
    }
    return indices;
}

std::vector<double> Variable::readPiece(std::uint64_t position, std::uint64_t most) const {
    const Indices start = indicesOf(position);
    Indices count(shape.size(), 1);
    std::uint64_t total = 1;
    for (std::size_t axis = shape.size(); axis-- > 0;) {
        count[axis] = std::min(shape[axis] - start[axis], most / total);
        total *= count[axis];
        if (count[axis] != shape[axis]) {
            break;
        }
    }
    std::vector<double> values(total);
    if (!readBlock(start, count, values.data())) {
        throw std::runtime_error("the data of " + name + " is damaged, or its compression filter is missing");
    }
    if (factor != 1 || offset != 0) {
        for (double& value : values) {
            value = std::ranges::find(fills, value) == fills.end() ? value * factor + offset : value;
        }
    }
    return values;
}

Element Variable::elementAt(std::uint64_t position) const {
    const auto valueAt = [this](std::uint64_t at) { return at < length() ? readPiece(at, 1).front() : 0; };
    return {type,
            textAt(indicesOf(position)),
            0,
            valueAt(position),
            valueAt(position - 1),
            valueAt(position + 1),
            length()};
}

std::optional<Variables> openVariables(const std::string& path) {
    constexpr std::uint64_t kLeastUserBlock = 512;
    RawFile file(path);
    if (const std::string head = file.read(0, 4); head == "CDF\1" || head == "CDF\2" || head == "CDF\5") {
#ifdef STOPLINE_HAS_NETCDF
        return withConventions(openNetcdf(path));
#else
        throw std::runtime_error(
            "this Stopline was built without libnetcdf-dev, and can only tell whether the bytes are equal");
#endif
    }
    for (std::uint64_t at = 0; at < file.size(); at = std::max(2 * at, kLeastUserBlock)) {
        if (file.read(at, 8) == "\x89HDF\r\n\x1a\n") { // NetCDF-4 too
#ifdef STOPLINE_HAS_HDF5
            return withConventions(openHdf5(path));
#else
            throw std::runtime_error(
                "this Stopline was built without libhdf5-dev, and can only tell whether the bytes are equal");
#endif
        }
    }
    return openNpy(path);
}

} // namespace stopline::data_files
