#include "gdbmi/host/agent_mpi.h"

#include "gdbmi/image/elf_file.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

namespace stopline::agent {
namespace {

/// The version behind a name such as "libmpi.so.40"; empty when there is none.
std::string versionOf(const std::string& name) {
    const std::size_t at = name.find(".so.");
    return at == std::string::npos ? std::string() : name.substr(at + 4);
}

bool isSet(const char* name) {
    return std::getenv(name) != nullptr;
}

std::string displayName(const std::string& dialect) {
    return dialect == "mpich" ? "MPICH" : "Open MPI";
}

} // namespace

std::optional<LinkedMpi> mpiOfLibrary(const std::string& name) {
    if (!name.starts_with("libmpi") && !name.starts_with("libpmpi")) {
        return std::nullopt;
    }
    const std::string version = versionOf(name);
    // Open MPI 3 to 5 have libmpi.so.40; MPICH has libmpich.so.12 in Debian, elsewhere, as those that keep
    // its ABI, libmpi.so.12; their Fortran and C++ libraries have the same versions.
    if (name.starts_with("libmpich") || (version == "12" && !name.starts_with("libmpi_abi"))) {
        return LinkedMpi{"mpich", name, false};
    }
    if (version == "40" && (name.starts_with("libmpi.so") || name.starts_with("libmpi_"))) {
        return LinkedMpi{"openmpi", name, false};
    }
    if (name.starts_with("libmpi.so") || name.starts_with("libmpi_") || name.starts_with("libmpifort")) {
        return LinkedMpi{{}, name, false};
    }
    return std::nullopt; // libmpirun_helper.so and the like
}

LinkedMpi findMpi(const image::ElfFile& file) {
    for (const std::string& name : file.neededLibraries()) {
        if (const std::optional<LinkedMpi> mpi = mpiOfLibrary(name)) {
            return *mpi;
        }
    }
    LinkedMpi none;
    none.isStatic = file.definesFunction("PMPI_Init");
    return none;
}

std::string recordedMpi(const LinkedMpi& mpi) {
    if (!mpi.dialect.empty()) {
        return mpi.dialect;
    }
    if (isSet("OMPI_COMM_WORLD_RANK")) {
        return "openmpi";
    }
    return isSet("PMI_RANK") || isSet("PMI_ID") ? "mpich" : "openmpi";
}

std::optional<FaultText> mpiNotice(const LinkedMpi& mpi, const std::string& program) {
    if (mpi.isStatic) {
        return FaultText{
            "mpi-static",
            "MPI is linked into \"" + program +
                "\" statically: its MPI calls cannot be recorded, so there is no diagram, no stopline and no "
                "stop at the start of main. Pause stops it where it is.",
            "Link it with the shared MPI library (no -static)."};
    }
    if (mpi.dialect.empty() && !mpi.library.empty()) {
        return FaultText{
            "mpi-unknown",
            "\"" + program + "\" is linked with " + mpi.library +
                ", an MPI that Stopline has no recording library for: its MPI calls are not recorded, so "
                "there is no diagram and no stopline; breakpoints, steps and pause work.",
            "Stopline records Open MPI (libmpi.so.40) and MPICH (libmpich.so.12 or libmpi.so.12)."};
    }
    const bool byOpenMpi = isSet("OMPI_COMM_WORLD_RANK");
    const bool byHydra = isSet("HYDI_CONTROL_FD");
    if ((mpi.dialect == "mpich" && byOpenMpi) || (mpi.dialect == "openmpi" && byHydra && !byOpenMpi)) {
        const bool mpich = mpi.dialect == "mpich";
        return FaultText{"mpi-mismatch",
                         "\"" + program + "\" is linked with " + displayName(mpi.dialect) + " (" +
                             mpi.library + "), but " + (mpich ? "Open MPI" : "MPICH") +
                             "'s launcher starts it: each process will be a job of one rank.",
                         mpich ? "Start it with MPICH's launcher (Debian: --launcher mpirun.mpich)."
                               : "Start it with Open MPI's launcher (Debian: --launcher mpirun.openmpi)."};
    }
    return std::nullopt;
}

} // namespace stopline::agent
