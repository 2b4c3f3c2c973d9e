// Tells which module fits an MPI library. The agent asks about files, and the module about what is loaded.
#pragma once

#include <cstdint>
#include <string_view>

namespace stopline::trace {

/// MPIs of one family share their handles and constants.
enum class MpiFamily : std::uint8_t { Unknown, OpenMpi, Mpich, StandardAbi };

/// Names the module for a script or an interpreter: openmpi, openmpi5, mpich or abi.
inline constexpr const char* kMpiVariable = "STOPLINE_MPI";

/// Returns the family of a library that defines PMPI_Init. `defines(name)` looks a symbol up in it. Vendors
/// rename the file, except that of the standard ABI.
template <typename Defines>
[[nodiscard]] MpiFamily familyOf(std::string_view path, Defines defines) {
    path.remove_prefix(path.rfind('/') + 1); // substr() can throw, and the module has no C++ runtime
    if (path.starts_with("libmpi_abi")) {
        // Drafts of the ABI have other constants, and lack this function of MPI 5.0.
        return defines("PMPI_Abi_get_fortran_booleans") ? MpiFamily::StandardAbi : MpiFamily::Unknown;
    }
    // Each family's mpi.h refers to its symbol.
    if (defines("ompi_mpi_comm_world")) {
        return MpiFamily::OpenMpi;
    }
    return defines("MPIR_Dup_fn") ? MpiFamily::Mpich : MpiFamily::Unknown;
}

/// Returns the family as the module's file name has it. The text is empty for an unknown MPI.
[[nodiscard]] constexpr const char* moduleNameOf(MpiFamily family) {
    switch (family) {
    case MpiFamily::OpenMpi:
        return "openmpi";
    case MpiFamily::Mpich:
        return "mpich";
    case MpiFamily::StandardAbi:
        return "abi";
    default:
        return "";
    }
}

} // namespace stopline::trace
