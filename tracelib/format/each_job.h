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
/// Names a private folder, which has the following entries.
inline constexpr const char* kFolderVariable = "STOPLINE_EACH_JOB";
inline constexpr const char* kStoplineLink = "stopline";
/// One line for each process that is linked with MPI and runs outside the handled jobs.
inline constexpr const char* kUnhandledFile = "unhandled";
/// Stopline's own loader variables, each ended by a null byte. It starts with these, whatever the command has
/// set.
inline constexpr const char* kLoaderFile = "loader";
/// This file is removed when a job runs without a number. That works on a full disk too.
inline constexpr const char* kAllCountedFile = "all-counted";
/// NUMBER.claim exists for each job. If Stopline could not start, it has the job's words, each ended by a
/// null byte.
inline constexpr const char* kClaimSuffix = "claim";

inline constexpr std::string_view kLoaderPrefix = "LD_";
/// Precedes the names of the job's loader variables while Stopline starts.
inline constexpr std::string_view kHiddenPrefix = "STOPLINE_OF_JOB_";
/// AddressSanitizer refuses to start after another preloaded library.
inline constexpr const char* kSanitizerOption = "verify_asan_link_order=0";
/// A launcher becomes `stopline kSubcommand PATH NAME ARGUMENTS...`, where NAME was its argv[0].
inline constexpr const char* kSubcommand = "each-job-launcher";

} // namespace stopline::jobs
