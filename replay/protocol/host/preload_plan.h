// Chooses the MPI module to preload into a program, from the libraries that the dynamic loader finds for it.
#pragma once

#include "replay/protocol/host/agent_program.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stopline::agent {

struct SharedLibrary {
    std::string name;
    std::string path; ///< Empty if the loader does not find the library.
    friend bool operator==(const SharedLibrary&, const SharedLibrary&) = default;
};

/// Parses the loader's listing, which is the output of ldd.
[[nodiscard]] std::vector<SharedLibrary> parseLoaderListing(std::string_view listing);

struct PreloadPlan {
    LinkedMpi mpi;       ///< Linked directly or through another library.
    std::string mpiPath; ///< Empty if the program is a script or loads MPI later.
    std::string module;  ///< Path of libstopline-mpi-*.so.
};

/// Fails if the program cannot be loaded or no module fits. Runs the loader, but none of the program's code.
/// Modules are searched in `directory`, then in the directory that stopline-add-mpi writes to.
[[nodiscard]] std::optional<FaultText> planPreload(const ProgramInfo& program, const std::string& directory,
                                                   PreloadPlan& plan);

/// A name of the module for LD_PRELOAD, which has no quoting. It stays valid while this process lives.
[[nodiscard]] std::string preloadName(const std::string& module);

} // namespace stopline::agent
