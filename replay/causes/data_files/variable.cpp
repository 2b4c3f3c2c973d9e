#include "replay/causes/data_files/variable.h"

#include "replay/causes/data_files/raw_file.h"

#include <algorithm>
#include <stdexcept>

namespace stopline::data_files {

std::string indexText(const Indices& indices) {
    std::string text;
    for (const std::uint64_t index : indices) {
        text += text.empty() ? '[' : ',';
        text += std::to_string(index);
    }
    return text.empty() ? text : text + ']';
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

std::vector<double> Variable::readPiece(std::uint64_t position) const {
    constexpr std::uint64_t kMostValues = 1 << 20;
    const Indices start = indicesOf(position);
    Indices count(shape.size(), 1);
    std::uint64_t total = 1;
    for (std::size_t axis = shape.size(); axis-- > 0;) {
        count[axis] = std::min(shape[axis] - start[axis], kMostValues / total);
        total *= count[axis];
        if (count[axis] != shape[axis]) {
            break;
        }
    }
    std::vector<double> values(total);
    if (!readBlock(start, count, values.data())) {
        throw std::runtime_error("the data of " + name + " is damaged, or its compression filter is missing");
    }
    return values;
}

Element Variable::elementAt(std::uint64_t position) const {
    const auto valueAt = [this](std::uint64_t at) { return at < length() ? readPiece(at).front() : 0; };
    return {type,
            name + indexText(indicesOf(position)),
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
        return openNetcdf(path);
#else
        throw std::runtime_error(
            "this Stopline was built without libnetcdf-dev, and can only tell whether the bytes are equal");
#endif
    }
    for (std::uint64_t at = 0; at < file.size(); at = std::max(2 * at, kLeastUserBlock)) {
        if (file.read(at, 8) == "\x89HDF\r\n\x1a\n") { // NetCDF-4 too
#ifdef STOPLINE_HAS_HDF5
            return openHdf5(path);
#else
            throw std::runtime_error(
                "this Stopline was built without libhdf5-dev, and can only tell whether the bytes are equal");
#endif
        }
    }
    return std::nullopt;
}

} // namespace stopline::data_files
