// Checks whether a job can be debugged on this host, without starting the program.
#pragma once

#include "replay/debugger/job/job.h"

#include <QString>

#include <functional>

namespace stopline::replay {

struct Diagnosis {
    enum class Level { Ok, Skipped, Warning, Problem };
    Level level = Level::Ok;
    QString subject;
    QString text;
    QString remedy;
};

/// Reports each result as soon as it is known. Blocks while gdb and the launcher are tried, and gives this
/// process the job's environment and working directory. A launch uses the same checks and so reports the same
/// problems.
void diagnose(const LaunchSpec& spec, const Installation& installation,
              const std::function<void(const Diagnosis&)>& report);

} // namespace stopline::replay
