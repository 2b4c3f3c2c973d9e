#include "replay/protocol/host/agent_mpi.h"

#include "gdbmi/debuginfo/elf_file.h"
#include "tracelib/format/control/mpi_family.h"

#include <cstdlib>

namespace stopline::agent {
namespace {

bool isSet(const char* name) {
    return std::getenv(name) != nullptr;
}

std::string displayName(const std::string& dialect) {
    return dialect == "mpich" ? "MPICH" : "Open MPI";
}

} // namespace

std::optional<LinkedMpi> mpiOfLibrary(const std::string& path) {
    const std::string name = path.substr(path.rfind('/') + 1);
    if (name.find("mpi") == std::string::npos) {
        return std::nullopt; // reading every library would delay each rank's start
    }
    const debuginfo::ElfFile file(path);
    if (!file.exports("PMPI_Init")) {
        return std::nullopt;
    }
    const auto defines = [&file](const char* symbol) { return file.exports(symbol); };
    return LinkedMpi{trace::moduleNameOf(trace::familyOf(path, defines)), name, false};
}

bool launcherImpliesMpi() {
    return isSet("OMPI_COMM_WORLD_RANK") || isSet("HYDI_CONTROL_FD");
}

std::string recordedMpi(const LinkedMpi& mpi) {
    if (!mpi.dialect.empty()) {
        return mpi.dialect;
    }
    if (isSet("OMPI_COMM_WORLD_RANK")) {
        return "openmpi";
    }
    return isSet("PMI_RANK") || isSet("PMI_ID") || isSet("PALS_RANKID") || isSet("CRAY_MPICH_DIR") ? "mpich" : "openmpi";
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
            "Stopline records Open MPI, the standard ABI of MPI 5, and the MPICH family, which includes Intel MPI, "
            "MVAPICH and Cray MPICH."};
    }
    const bool byOpenMpi = isSet("OMPI_COMM_WORLD_RANK");
    const bool byHydra = isSet("HYDI_CONTROL_FD");
    if ((mpi.dialect == "mpich" && byOpenMpi) || (mpi.dialect == "openmpi" && byHydra && !byOpenMpi)) {
        const bool mpich = mpi.dialect == "mpich";
        return FaultText{"mpi-mismatch",
                         "\"" + program + "\" is linked with " + displayName(mpi.dialect) + " (" +
                             mpi.library + "), but " + (mpich ? "Open MPI" : "MPICH") +
                             "'s launcher starts it: each process will be a job of one rank.",
                         mpich ? "Start it with MPICH's launcher (Debian: --launcher mpirun.mpich). In Ubuntu 24.04, that has the same fault; use Open MPI there."
                               : "Start it with Open MPI's launcher (Debian: --launcher mpirun.openmpi)."};
    }
    return std::nullopt;
}

} // namespace stopline::agent
