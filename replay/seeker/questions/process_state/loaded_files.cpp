#include "replay/seeker/questions/process_state/loaded_files.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/debuginfo/data_layout.h"
#include "replay/seeker/mechanisms/probe/rest_watch.h"

#include <algorithm>
#include <fnmatch.h>
#include <memory>
#include <set>

namespace stopline::verify {

namespace {

bool matchesAny(const std::string& text, std::initializer_list<const char*> patterns) {
    return std::ranges::any_of(
        patterns, [&](const char* one) { return ::fnmatch(one, text.c_str(), FNM_EXTMATCH) == 0; });
}

/// Their state differs in a replay, or depends on timing. The same holds for the libraries that they need.
bool isRuntimeFile(const std::string& path) {
    return seek::isOpenMpRuntime(path) ||
           matchesAny(fileNameOf(path),
                      {"libstopline-*", "ld-*", "lib@(c|m|mvec|dl|rt|pthread|util|resolv|nss_*)[.-]*",
                       "lib@(stdc++|c++|c++abi|gcc_s|gfortran|quadmath|atomic|ifcore*|?(a|l|t|ub)san)[.-]*",
                       "libclang_rt*", "lib@(OpenCL|pocl|LLVM|clang-cpp)[.-]*", "lib?(scipy_)openblas*",
                       "lib@(mkl_*|blis*|flexiblas*|tbb*)", "lib@(jemalloc|tcmalloc*|mimalloc*).*",
                       "?(lib)python[0-9]*", "?(lib|pmix_)mca_*",
                       "lib@(mpi|mpicxx|mpifort|mpi_@(mpifh|usempi*|cxx|abi)|mpich*|ompi*).*",
                       "lib@(open-pal|open-rte|prrte|pmi*|hwloc|fabric|uc[cmpst]?(_*)|ibverbs|cuda*).*"}) ||
           matchesAny(path,
                      {"*/@(gconv|libibverbs|libfabric|ucx|hwloc|pmix|lib-dynload|mpi4py|numpy|scipy)/*",
                       "*-packages/@(jaxlib|llvmlite)/*"});
}

/// The preloaded library only passes requests on.
bool replacesMalloc(const std::string& path, const debuginfo::ElfFile& elf) {
    return !matchesAny(fileNameOf(path), {"libstopline-*", "ld-*", "libc[.-]*"}) && elf.exports("malloc");
}

struct OpenFile {
    std::unique_ptr<debuginfo::ElfFile> elf;
    debuginfo::DataLayout layout;
    Address bias = 0;
};

void spreadRuntime(std::vector<LoadedFile>& files, const std::vector<OpenFile>& opened, std::size_t from) {
    for (const std::string& needed : opened[from].elf->neededLibraries()) {
        for (std::size_t i = 0; i < files.size(); ++i) {
            if (files[i].own && (opened[i].layout.soname == needed || fileNameOf(files[i].path) == needed)) {
                files[i].own = false;
                spreadRuntime(files, opened, i);
            }
        }
    }
}

/// The linker moves variables of libraries, such as stdout and MPI's predefined objects, into the program.
void findVariables(std::vector<LoadedFile>& files, const std::vector<OpenFile>& opened, std::size_t index) {
    const OpenFile& file = opened[index];
    for (const debuginfo::DataLayout::Part& section : file.layout.sections) {
        files[index].variables.push_back(
            {file.bias + section.begin, file.bias + section.begin + section.size});
    }
    for (const debuginfo::DataLayout::Part& copy : file.layout.copies) {
        bool own = false;
        for (std::size_t i = 0; i < files.size() && !own; ++i) {
            own = i != index && files[i].own && opened[i].elf->exports(copy.name);
        }
        if (!own) {
            cutOut(files[index].variables, {file.bias + copy.begin, file.bias + copy.begin + copy.size});
        }
    }
}

} // namespace

std::string fileNameOf(const std::string& path) {
    return path.substr(path.rfind('/') + 1);
}

LoadedFiles::LoadedFiles(int pid, AddressSpace& space) {
    std::set<std::string> code;
    for (const process::Mapping& mapping : space.mappings()) {
        if (mapping.isCode()) {
            code.insert(mapping.path);
        }
    }
    std::vector<OpenFile> opened;
    for (const process::Mapping& mapping : space.mappings()) {
        if (mapping.offset != 0 || code.erase(mapping.path) == 0) {
            continue;
        }
        const std::string path = mapping.deleted ? process::pathOfDeleted(pid, mapping) : mapping.path;
        OpenFile file{std::make_unique<debuginfo::ElfFile>(path), {}};
        file.layout = debuginfo::DataLayout::of(*file.elf);
        file.bias = mapping.begin - file.layout.begin;
        const Range extent{mapping.begin, std::max(file.bias + file.layout.end, mapping.end)};
        space.reserve(extent);
        m_files.push_back({mapping.path, extent, !isRuntimeFile(mapping.path)});
        m_otherAllocator =
            replacesMalloc(mapping.path, *file.elf) ? fileNameOf(mapping.path) : m_otherAllocator;
        opened.push_back(std::move(file));
    }
    for (std::size_t i = 0; i < m_files.size(); ++i) {
        if (isRuntimeFile(m_files[i].path)) {
            spreadRuntime(m_files, opened, i);
        }
    }
    for (std::size_t i = 0; i < m_files.size(); ++i) {
        if (m_files[i].own) {
            findVariables(m_files, opened, i);
            m_unreadable = opened[i].elf->valid() ? m_unreadable : fileNameOf(m_files[i].path);
        } else if (matchesAny(fileNameOf(m_files[i].path), {"lib@(c|stdc++|c++|gfortran|ifcore*)[.-]*"})) {
            for (const debuginfo::DataLayout::Part& section : opened[i].layout.sections) {
                const Address begin = opened[i].bias + section.begin;
                m_files[i].runtimeData.push_back({begin, begin + section.size});
            }
        }
    }
}

std::string LoadedFiles::collector() const {
    const auto found = std::ranges::find_if(m_files, [](const LoadedFile& one) {
        return matchesAny(fileNameOf(one.path), {"lib@(ruby|gc|jvm|julia|R)[.-]*"});
    });
    return found != m_files.end() ? fileNameOf(found->path) : std::string();
}

std::string LoadedFiles::blindSpot() const {
    if (!hasGlibcMalloc()) {
        return "uses the malloc of " + m_otherAllocator + ", whose blocks cannot be compared";
    }
    if (!m_unreadable.empty()) {
        return "has loaded " + m_unreadable + ", which has been replaced or removed since";
    }
    return std::string();
}

const LoadedFile* LoadedFiles::at(Address address) const {
    const auto found =
        std::ranges::upper_bound(m_files, address, {}, [](const LoadedFile& one) { return one.extent.end; });
    return found != m_files.end() && found->extent.holds(address) ? &*found : nullptr;
}

const LoadedFile* LoadedFiles::named(const std::string& path) const {
    const auto found = std::ranges::find(m_files, path, &LoadedFile::path);
    return found != m_files.end() ? &*found : nullptr;
}

bool LoadedFiles::isOpenMp(Address address) const {
    return at(address) != nullptr && seek::isOpenMpRuntime(at(address)->path);
}

bool LoadedFiles::isThreadRuntime(Address address) const {
    return at(address) != nullptr &&
           (isOpenMp(address) || matchesAny(fileNameOf(at(address)->path), {"libstopline-*", "libtbb*"}));
}

} // namespace stopline::verify
