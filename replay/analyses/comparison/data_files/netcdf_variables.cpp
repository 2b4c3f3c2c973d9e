// The classic formats of NetCDF, which PnetCDF writes too.
#include "replay/analyses/comparison/data_files/variable.h"

#include <array>

#include <filesystem>
#include <netcdf.h>
#include <stdexcept>

namespace stopline::data_files {

namespace {

void requireNetcdf(int status) {
    if (status != NC_NOERR) {
        throw std::runtime_error(std::string("this NetCDF file is damaged (") + nc_strerror(status) + ')');
    }
}

Element::Type netcdfType(nc_type type) {
    switch (type) {
    case NC_DOUBLE:
        return Element::Type::Double;
    case NC_FLOAT:
        return Element::Type::Float;
    case NC_CHAR:
        return Element::Type::None;
    default:
        return Element::Type::Integer;
    }
}

void addNetcdfAttributes(Variables& all, int file, int id, const std::string& owner) {
    int count = 0;
    requireNetcdf(nc_inq_varnatts(file, id, &count));
    for (int i = 0; i < count; ++i) {
        std::array<char, NC_MAX_NAME + 1> name{};
        nc_type type = NC_NAT;
        std::size_t length = 0;
        requireNetcdf(nc_inq_attname(file, id, i, name.data()));
        requireNetcdf(nc_inq_att(file, id, name.data(), &type, &length));
        std::vector<double> values(type == NC_CHAR ? 1 : length);
        if (type != NC_CHAR) {
            requireNetcdf(nc_get_att_double(file, id, name.data(), values.data()));
        }
        Variable one = attributeOf(owner + '@' + name.data(), netcdfType(type), std::move(values));
        one.readBytes = [=] {
            std::string bytes(length * sizeof(double), '\0');
            requireNetcdf(nc_get_att(file, id, name.data(), bytes.data()));
            return bytes;
        };
        all[one.name] = one;
    }
}

Indices netcdfShape(int file, int id) {
    int count = 0;
    requireNetcdf(nc_inq_varndims(file, id, &count));
    std::vector<int> axes(static_cast<std::size_t>(count));
    requireNetcdf(nc_inq_vardimid(file, id, axes.data()));
    Indices shape;
    for (const int axis : axes) {
        requireNetcdf(nc_inq_dimlen(file, axis, &shape.emplace_back()));
    }
    return shape;
}

} // namespace

Variables openNetcdf(const std::string& path) {

    int file = 0;
    int count = 0;
    requireNetcdf(nc_open(std::filesystem::canonical(path).c_str(), NC_NOWRITE, &file)); // never a URL
    requireNetcdf(nc_inq_nvars(file, &count));
    Variables all;
    std::uint64_t room = std::filesystem::file_size(path);
    for (int id = 0; id < count; ++id) {
        std::array<char, NC_MAX_NAME + 1> name{};
        nc_type type = NC_NAT;
        std::size_t size = 1;
        requireNetcdf(nc_inq_var(file, id, name.data(), &type, nullptr, nullptr, nullptr));
        requireNetcdf(nc_inq_type(file, type, nullptr, &size));
        Variable one{.name = name.data(),
                     .type = netcdfType(type),
                     .isText = type == NC_CHAR,
                     .shape = netcdfShape(file, id)};
        one.readBlock = [file, id](const Indices& start, const Indices& extents, double* values) {
            return nc_get_vara_double(file, id, start.data(), extents.data(), values) == NC_NOERR;
        };
        one.readBytes = [file, id, total = one.length() * size] {
            std::string bytes(total, '\0');
            requireNetcdf(nc_get_var(file, id, bytes.data()));
            return bytes;
        };
        if (one.length() > room / size) { // the library would supply zeros
            throw std::runtime_error("this NetCDF file is damaged: it is shorter than its variables");
        }
        room -= one.length() * size;
        all[one.name] = one;
        addNetcdfAttributes(all, file, id, one.name);
    }
    addNetcdfAttributes(all, file, NC_GLOBAL, {});
    return all;
}

} // namespace stopline::data_files
