// What `--each-job` shares with the library that it preloads into its command.
#pragma once

#include <array>
#include <string_view>

namespace stopline::jobs {

inline constexpr std::array<std::string_view, 15> kLauncherNames{
    "mpirun",        "mpiexec",       "orterun",        "prterun",         "prun",
    "srun",          "mpiexec.hydra", "mpirun.openmpi", "mpiexec.openmpi", "mpirun.mpich",
    "mpiexec.mpich", "aprun",         "jsrun",          "mpirun_rsh",      "flux"};

inline constexpr const char* kLibrary = "libstopline-jobs.so";
/// Names a private folder, which has the next two entries.
inline constexpr const char* kFolderVariable = "STOPLINE_EACH_JOB";
inline constexpr const char* kStoplineLink = "stopline";
/// One line for each process that is linked with MPI and runs outside the handled jobs.
inline constexpr const char* kUnhandledFile = "unhandled";
/// A launcher becomes `stopline kSubcommand PATH NAME ARGUMENTS...`, where NAME was its argv[0].
inline constexpr const char* kSubcommand = "each-job-launcher";

} // namespace stopline::jobs
