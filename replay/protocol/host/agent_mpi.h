// Which MPI a program is linked with, and so which library records it.
#pragma once

#include "replay/protocol/fault_text.h"

#include <optional>
#include <string>

namespace stopline::agent {

/// What a binary tells of its MPI.
struct LinkedMpi {
    std::string dialect; ///< "openmpi", "mpich" or "abi"; empty for another MPI or none
    std::string library; ///< the name of its MPI library, such as "libmpi.so.40"; empty when it has none
    bool isStatic = false; ///< MPI is part of the program itself
};

/// Identifies an MPI by the symbols that its library exports, since each vendor names the file differently.
/// Returns nothing for any other library.
[[nodiscard]] std::optional<LinkedMpi> mpiOfLibrary(const std::string& path);

/// True if the launcher belongs to one MPI. srun starts programs of any.
[[nodiscard]] bool launcherImpliesMpi();

/// Name in the recording library's file name: what the program is linked with decides; where that says
/// nothing the launcher's environment, and then Open MPI.
[[nodiscard]] std::string recordedMpi(const LinkedMpi& mpi);

/// What the user must know about `program` before it runs: that its MPI calls will not be recorded and why,
/// or that its MPI is not the launcher's. The program runs nevertheless.
[[nodiscard]] std::optional<FaultText> mpiNotice(const LinkedMpi& mpi, const std::string& program);

} // namespace stopline::agent
