#include "replay/analyses/comparison/data_files/variable.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <hdf5.h>
#include <memory>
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

void requireHdf5(herr_t status, const std::string& name) {
    if (status < 0) {
        throw std::runtime_error("the data of " + name + " is damaged, or its compression filter is missing");
    }
}

Element::Type hdf5Type(hid_t type) {
    if (H5Tget_class(type) == H5T_FLOAT) {
        return H5Tget_size(type) <= sizeof(float) ? Element::Type::Float : Element::Type::Double;
    }
    return H5Tget_class(type) == H5T_INTEGER ? Element::Type::Integer : Element::Type::None;
}

Indices hdf5Shape(hid_t space) {
    std::vector<hsize_t> shape(std::size_t(std::max(H5Sget_simple_extent_ndims(space), 0)));
    H5Sget_simple_extent_dims(space, shape.data(), nullptr);
    return H5Sget_simple_extent_type(space) == H5S_NULL ? Indices{0} : Indices(shape.begin(), shape.end());
}

bool hasPointers(hid_t type) {
    return H5Tis_variable_str(type) <= 0 &&
           (H5Tdetect_class(type, H5T_VLEN) > 0 || H5Tdetect_class(type, H5T_REFERENCE) > 0);
}

/// `read` fills a buffer with all elements.
std::string hdf5Bytes(hid_t type, hid_t space, const std::function<void(void*)>& read) {
    constexpr std::size_t kMostBytes = std::size_t{1} << 30;
    const auto count = std::size_t(H5Sget_simple_extent_npoints(space));
    if (count > kMostBytes / std::max<std::size_t>(H5Tget_size(type), 1)) {
        throw std::runtime_error("it has more than 1 GiB of data that is no plain number");
    }
    if (H5Tis_variable_str(type) <= 0) {
        std::string bytes(count * H5Tget_size(type), '\0');
        read(bytes.data());
        return bytes;
    }
    std::vector<char*> texts(count + 1);
    read(static_cast<void*>(texts.data()));
    std::string joined;
    for (char* text : texts) {
        joined.append(text != nullptr ? text : "").push_back('\0');
        H5free_memory(text);
    }
    return joined;
}

/// The type that selects one member of a compound. The caller owns it.
hid_t memberType(const std::string& member, hid_t type) {
    if (member.empty()) {
        return H5Tcopy(type);
    }
    const hid_t compound = H5Tcreate(H5T_COMPOUND, H5Tget_size(type));
    requireHdf5(H5Tinsert(compound, member.c_str(), 0, type), member);
    return compound;
}

/// Keeps the latest dataset open, so that each chunk is unpacked only once.
class Hdf5Reader {
  public:
    explicit Hdf5Reader(const std::string& path)
        : m_file(H5Fopen(path.c_str(), H5F_ACC_RDONLY, H5P_DEFAULT)) {}

    [[nodiscard]] hid_t file() const { return m_file; }

    bool readBlock(const std::string& path, const std::string& member, const Indices& start,
                   const Indices& count, double* values) {
        const hid_t set = open(path);
        const Hdf5Handle inFile(H5Dget_space(set));
        const std::vector<hsize_t> first(start.begin(), start.end());
        const std::vector<hsize_t> extents(count.begin(), count.end());
        const Hdf5Handle inMemory(H5Screate_simple(int(extents.size()), extents.data(), nullptr));
        const Hdf5Handle type(memberType(member, H5T_NATIVE_DOUBLE));
        return (first.empty() || H5Sselect_hyperslab(inFile, H5S_SELECT_SET, first.data(), nullptr,
                                                     extents.data(), nullptr) >= 0) &&
               H5Dread(set, type, inMemory, inFile, H5P_DEFAULT, values) >= 0;
    }

    std::string readBytes(const std::string& path, const std::string& member) {
        const hid_t set = open(path);
        const Hdf5Handle whole(H5Dget_type(set));
        const Hdf5Handle own(
            member.empty() ? H5Tcopy(whole)
                           : H5Tget_member_type(whole, unsigned(H5Tget_member_index(whole, member.c_str()))));
        return hdf5Bytes(own, Hdf5Handle(H5Dget_space(set)), [&](void* buffer) {
            requireHdf5(
                H5Dread(set, Hdf5Handle(memberType(member, own)), H5S_ALL, H5S_ALL, H5P_DEFAULT, buffer),
                path);
        });
    }

  private:
    /// The bytes of the chunks that a pass in the order of the indices needs at once.
    static std::size_t cacheBytesFor(hid_t set) {
        constexpr double kMostBytes = 0x1p30;
        const Indices shape = hdf5Shape(Hdf5Handle(H5Dget_space(set)));
        std::vector<hsize_t> chunk(shape.size(), 1);
        H5Pget_chunk(Hdf5Handle(H5Dget_create_plist(set)), int(chunk.size()), chunk.data());
        double elements = 1;
        for (std::size_t axis = 0; axis < shape.size(); ++axis) {
            const double chunks = elements > 1 ? std::ceil(double(shape[axis]) / double(chunk[axis])) : 1;
            elements *= chunks * double(chunk[axis]);
        }
        return std::size_t(
            std::min(kMostBytes, elements * double(H5Tget_size(Hdf5Handle(H5Dget_type(set))))));
    }

    hid_t open(const std::string& path) {
        constexpr std::size_t kSlots = 20011; // a prime
        if (!m_set || m_path != path) {
            m_set.reset();
            const std::size_t bytes = cacheBytesFor(Hdf5Handle(H5Dopen2(m_file, path.c_str(), H5P_DEFAULT)));
            const Hdf5Handle access(H5Pcreate(H5P_DATASET_ACCESS));
            H5Pset_chunk_cache(access, kSlots, bytes, 0);
            m_set.emplace(H5Dopen2(m_file, path.c_str(), access));
            m_path = path;
        }
        return *m_set;
    }

    Hdf5Handle m_file;
    std::string m_path;
    std::optional<Hdf5Handle> m_set;
};

/// Each member of a compound type is a variable of its own.
void addDataset(Variables& all, const std::shared_ptr<Hdf5Reader>& reader, const std::string& path,
                hid_t set) {
    const auto add = [&](const std::string& member, hid_t type) {
        Variable one{.name = member.empty() ? path : path + '.' + member,
                     .type = hdf5Type(type),
                     .isText = H5Tget_class(type) == H5T_STRING,
                     .shape = hdf5Shape(Hdf5Handle(H5Dget_space(set))),
                     .readBlock = std::bind_front(&Hdf5Reader::readBlock, reader, path, member)};
        if (!hasPointers(type)) {
            one.readBytes = std::bind_front(&Hdf5Reader::readBytes, reader, path, member);
        }
        if (double fill = 0;
            one.type != Element::Type::None &&
            H5Pget_fill_value(Hdf5Handle(H5Dget_create_plist(set)), H5T_NATIVE_DOUBLE, &fill) >= 0 &&
            fill != 0) {
            one.fills.push_back(fill);
        }
        all[one.name] = one;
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

template <typename Info>
herr_t collectName(hid_t /*owner*/, const char* name, const Info* /*info*/, void* names) {
    static_cast<std::vector<std::string>*>(names)->emplace_back(name);
    return 0;
}

void addHdf5Attributes(Variables& all, hid_t object, const std::string& owner) {
    std::vector<std::string> names;
    requireHdf5(H5Aiterate2(object, H5_INDEX_NAME, H5_ITER_NATIVE, nullptr, collectName<H5A_info_t>, &names),
                owner);
    // The libraries keep their versions and their references to dimensions here.
    for (const char* internal : {"DIMENSION_LIST", "REFERENCE_LIST", "_NCProperties"}) {
        std::erase(names, internal);
    }
    const std::string prefix = owner + '@';
    for (const std::string& name : names) {
        const Hdf5Handle attribute(H5Aopen(object, name.c_str(), H5P_DEFAULT));
        const Hdf5Handle type(H5Aget_type(attribute));
        const Hdf5Handle space(H5Aget_space(attribute));
        std::vector<double> values(std::size_t(H5Sget_simple_extent_npoints(space)));
        if (hdf5Type(type) != Element::Type::None && !values.empty()) {
            requireHdf5(H5Aread(attribute, H5T_NATIVE_DOUBLE, values.data()), name);
        }
        Variable one = attributeOf(prefix + name, hdf5Type(type), std::move(values));
        if (!hasPointers(type)) {
            const auto read = [&](void* buffer) { requireHdf5(H5Aread(attribute, type, buffer), name); };
            one.readBytes = [bytes = hdf5Bytes(type, space, read)] { return bytes; };
        }
        all[one.name] = one;
    }
}

void addHdf5Link(Variables& all, const std::shared_ptr<Hdf5Reader>& reader, const std::string& name) {
    H5L_info_t link{};
    requireHdf5(H5Lget_info(reader->file(), name.c_str(), &link, H5P_DEFAULT), name);
    if (link.type != H5L_TYPE_HARD) {
        std::string target(link.u.val_size, '\0');
        requireHdf5(H5Lget_val(reader->file(), name.c_str(), target.data(), target.size(), H5P_DEFAULT),
                    name);
        all[name] = {.name = name, .role = Variable::Role::Link, .readBytes = [target] { return target; }};
        return;
    }
    const Hdf5Handle object(H5Oopen(reader->file(), name.c_str(), H5P_DEFAULT));
    if (H5Iget_type(object) == H5I_DATASET) {
        addDataset(all, reader, name, object);
    }
    addHdf5Attributes(all, object, name);
}

} // namespace

Variables openHdf5(const std::string& path) {
    setenv("HDF5_USE_FILE_LOCKING", "FALSE", 1); // a lock could make the job's own open fail
    H5Eset_auto2(H5E_DEFAULT, nullptr, nullptr);
    const auto reader = std::make_shared<Hdf5Reader>(path);
    H5Iinc_ref(reader->file());
    std::vector<std::string> names;
    if (H5Lvisit(reader->file(), H5_INDEX_NAME, H5_ITER_INC, collectName<H5L_info_t>, &names) < 0) {
        throw std::runtime_error("the groups of this HDF5 file are damaged");
    }
    Variables all;
    addHdf5Attributes(all, Hdf5Handle(H5Oopen(reader->file(), "/", H5P_DEFAULT)), {});
    for (const std::string& name : names) {
        addHdf5Link(all, reader, name);
    }
    return all;
}

} // namespace stopline::data_files
