// The classic formats of NetCDF, which PnetCDF writes too.
#include "replay/causes/data_files/variable.h"

#include <array>
#include <cmath>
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

bool isNanAttribute(int file, int id, const char* name) {
    std::size_t length = 0;
    double value = 0;
    return nc_inq_attlen(file, id, name, &length) == NC_NOERR && length == 1 &&
           nc_get_att_double(file, id, name, &value) == NC_NOERR && std::isnan(value);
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
    using enum Element::Type;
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
        const Variable one{
            name.data(),
            type == NC_DOUBLE  ? Double
            : type == NC_FLOAT ? Float
                               : Integer,
            netcdfShape(file, id),
            isNanAttribute(file, id, "_FillValue") || isNanAttribute(file, id, "missing_value"),
            [file, id](const Indices& start, const Indices& extents, double* values) {
                return nc_get_vara_double(file, id, start.data(), extents.data(), values) == NC_NOERR;
            }};
        if (one.length() > room / size) { // the library would supply zeros
            throw std::runtime_error("this NetCDF file is damaged: it is shorter than its variables");
        }
        room -= one.length() * size;
        if (type != NC_CHAR) {
            all[one.name] = one;
        }
    }
    return all;
}

} // namespace stopline::data_files
