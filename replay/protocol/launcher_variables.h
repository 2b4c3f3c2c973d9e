// The variables in which launchers tell a process its place. The first one that is set counts. Batch systems
// come last, because another launcher may run inside their job and pass their variables on.
#pragma once

#include <array>

namespace stopline::agent {

/// Stopline sets this for a launcher that does not tell the size of the job.
inline constexpr const char* kSizeVariable = "STOPLINE_SIZE";

inline constexpr std::array kRankVariables{"OMPI_COMM_WORLD_RANK", "PMIX_RANK",      "PMI_RANK",    "PMI_ID",
                                           "PALS_RANKID",          "FLUX_TASK_RANK", "SLURM_PROCID"};
inline constexpr std::array kSizeVariables{
    "OMPI_COMM_WORLD_SIZE", "PMI_SIZE",     kSizeVariable,    "FLUX_JOB_SIZE",
    "SLURM_STEP_NUM_TASKS", "SLURM_NTASKS", "MPI_LOCALNRANKS"};
inline constexpr std::array kLocalRankVariables{"OMPI_COMM_WORLD_LOCAL_RANK", "MPI_LOCALRANKID",
                                                "PALS_LOCAL_RANKID", "FLUX_TASK_LOCAL_ID", "SLURM_LOCALID"};
inline constexpr std::array kLocalSizeVariables{"OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS",
                                                "PALS_LOCAL_SIZE"};

} // namespace stopline::agent
