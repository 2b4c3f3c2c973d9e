#include "replay/protocol/host/foreign_ranks.h"

#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/process_tree.h"
#include "replay/protocol/launcher_variables.h"
#include "tracelib/format/process_stat.h"

#include <algorithm>
#include <charconv>

namespace stopline::agent {

namespace {

std::string_view foreignVariable(std::string_view environment, const char* name) {
    const std::string key = '\0' + std::string(name) + '=';
    const std::size_t at = environment.rfind(key);
    environment.remove_prefix(at == std::string_view::npos ? environment.size() : at + key.size());
    return environment.substr(0, environment.find('\0'));
}

/// In ticks since the host's start.
unsigned long long startTimeOf(int pid) {
    return trace::statOfProcess(pid).numberOrZero(trace::StatField::StartTime);
}

} // namespace

int environmentNumber(std::string_view environment, std::span<const char* const> names) {
    constexpr int kMostForeignRanks = 1 << 20;
    for (const char* name : names) {
        const std::string text(foreignVariable(environment, name));
        int number = -1;
        const char* end = text.data() + text.size();
        if (std::from_chars(text.data(), end, number).ptr == end && number >= 0 &&
            number <= kMostForeignRanks) {
            return number;
        }
    }
    return -1;
}

bool hasLoadedMpi(long pid) {
    return std::ranges::any_of(process::mapsOf(pid), [](const process::Mapping& mapping) {
        return mapping.path.find("/libmpi") != std::string::npos;
    });
}

std::map<int, StepRank> ranksOfStep(const std::string& step, const std::string& host) {
    std::map<int, StepRank> ranks;
    for (const pid_t pid : process::allProcesses()) {
        const std::string environment = '\0' + process::environmentBlockOf(pid);
        std::string own(foreignVariable(environment, "SLURM_JOB_ID"));
        own.append(".").append(foreignVariable(environment, "SLURM_STEP_ID"));
        const int rank = environmentNumber(environment, kRankVariables);
        // A rank is older than the children that it forks.
        if (own == step && rank >= 0 && hasLoadedMpi(pid) &&
            (!ranks.contains(rank) || startTimeOf(pid) < startTimeOf(ranks[rank].pid))) {
            ranks[rank] = {pid, std::max(environmentNumber(environment, kSizeVariables), 0), host,
                           process::programOf(pid)};
        }
    }
    return ranks;
}

} // namespace stopline::agent
