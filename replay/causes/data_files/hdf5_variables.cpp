#include "replay/causes/data_files/variable.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <hdf5.h>
#include <stdexcept>

namespace stopline::data_files {

namespace {

class Hdf5Handle {
  public:
    explicit Hdf5Handle(hid_t id) : m_id(id) {
        if (id < 0) {
            throw std::runtime_error("this HDF5 file is damaged, or was not closed");
        }
    }
    ~Hdf5Handle() { H5Idec_ref(m_id); }
    Hdf5Handle(const Hdf5Handle&) = delete;
    Hdf5Handle& operator=(const Hdf5Handle&) = delete;
    operator hid_t() const { return m_id; }

  private:
    hid_t m_id;
};

bool declaresNanFill(hid_t set) {
    double fill = 0;
    H5Pget_fill_value(Hdf5Handle(H5Dget_create_plist(set)), H5T_NATIVE_DOUBLE, &fill);
    for (const char* name : {"_FillValue", "missing_value"}) {
        if (!std::isnan(fill) && H5Aexists(set, name) > 0) {
            const Hdf5Handle attribute(H5Aopen(set, name, H5P_DEFAULT));
            if (H5Sget_simple_extent_npoints(Hdf5Handle(H5Aget_space(attribute))) == 1) {
                H5Aread(attribute, H5T_NATIVE_DOUBLE, &fill);
            }
        }
    }
    return std::isnan(fill);
}

bool readDataset(hid_t file, const std::string& path, const std::string& member, const Indices& start,
                 const Indices& count, double* values) {
    const Hdf5Handle set(H5Dopen2(file, path.c_str(), H5P_DEFAULT));
    const Hdf5Handle inFile(H5Dget_space(set));
    const std::vector<hsize_t> first(start.begin(), start.end());
    const std::vector<hsize_t> extents(count.begin(), count.end());
    const Hdf5Handle inMemory(H5Screate_simple(int(extents.size()), extents.data(), nullptr));
    const Hdf5Handle type(member.empty() ? H5Tcopy(H5T_NATIVE_DOUBLE)
                                         : H5Tcreate(H5T_COMPOUND, sizeof(double)));
    return (member.empty() || H5Tinsert(type, member.c_str(), 0, H5T_NATIVE_DOUBLE) >= 0) &&
           (first.empty() || H5Sselect_hyperslab(inFile, H5S_SELECT_SET, first.data(), nullptr,
                                                 extents.data(), nullptr) >= 0) &&
           H5Dread(set, type, inMemory, inFile, H5P_DEFAULT, values) >= 0;
}

/// Each member of a compound type is a variable of its own.
void addDataset(Variables& all, hid_t file, const std::string& path, hid_t set) {
    const Hdf5Handle space(H5Dget_space(set));
    std::vector<hsize_t> shape(std::size_t(std::max(H5Sget_simple_extent_ndims(space), 0)));
    H5Sget_simple_extent_dims(space, shape.data(), nullptr);
    const auto add = [&](const std::string& member, hid_t type) {
        using enum Element::Type;
        const H5T_class_t kind = H5Tget_class(type);
        const Element::Type real = H5Tget_size(type) <= sizeof(float) ? Float : Double;
        const std::string name = member.empty() ? path : path + '.' + member;
        if (kind != H5T_STRING && H5Sget_simple_extent_type(space) != H5S_NULL) {
            all[name] = {name,
                         kind == H5T_FLOAT     ? real
                         : kind == H5T_INTEGER ? Integer
                                               : None,
                         Indices(shape.begin(), shape.end()), kind == H5T_FLOAT && declaresNanFill(set),
                         std::bind_front(readDataset, file, path, member)};
        }
    };
    const Hdf5Handle type(H5Dget_type(set));
    if (H5Tget_class(type) != H5T_COMPOUND) {
        add({}, type);
        return;
    }
    for (unsigned i = 0; int(i) < H5Tget_nmembers(type); ++i) {
        const Hdf5Handle inner(H5Tget_member_type(type, i));
        char* const member = H5Tget_member_name(type, i);
        add(member, inner);
        H5free_memory(member);
    }
}

herr_t collectLink(hid_t /*group*/, const char* name, const H5L_info_t* link, void* paths) {
    if (link->type == H5L_TYPE_HARD) {
        static_cast<std::vector<std::string>*>(paths)->emplace_back(name);
    }
    return 0;
}

} // namespace

Variables openHdf5(const std::string& path) {
    setenv("HDF5_USE_FILE_LOCKING", "FALSE", 1); // a lock could make the job's own open fail
    H5Eset_auto2(H5E_DEFAULT, nullptr, nullptr);
    const Hdf5Handle file(H5Fopen(path.c_str(), H5F_ACC_RDONLY, H5P_DEFAULT));
    H5Iinc_ref(file);
    std::vector<std::string> names;
    if (H5Lvisit(file, H5_INDEX_NAME, H5_ITER_INC, collectLink, &names) < 0) {
        throw std::runtime_error("the groups of this HDF5 file are damaged");
    }
    Variables all;
    for (const std::string& name : names) {
        if (const Hdf5Handle object(H5Oopen(file, name.c_str(), H5P_DEFAULT));
            H5Iget_type(object) == H5I_DATASET) {
            addDataset(all, file, name, object);
        }
    }
    return all;
}

} // namespace stopline::data_files
