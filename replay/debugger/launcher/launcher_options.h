// The options of MPI launchers and how many words each takes after itself.
#pragma once

#include "replay/debugger/launcher/launcher.h"

namespace stopline::agent {

/// What an option means to Stopline beyond its number of values.
enum class OptionRole {
    None,
    Ranks,   ///< its value is the number of ranks
    Hosts,   ///< ranks may run on other hosts
    Time,    ///< its value limits the run time
    Programs ///< the programs stand in a file: the agent cannot be put before them
};

struct OptionInfo {
    int values = -1; ///< words that follow; -1: unknown option
    OptionRole role = OptionRole::None;
    QString attached; ///< the value where it is part of the word ("-n4", "--ntasks=4")
};

/// True for a launcher whose one-letter options can share a word with each other and with a value, as in -ln4.
[[nodiscard]] inline bool joinsLetters(LauncherKind kind) {
    return kind == LauncherKind::Srun || kind == LauncherKind::Flux;
}

/// `word` as it stands on the command line, with its dashes.
[[nodiscard]] OptionInfo optionInfo(LauncherKind kind, const QString& word);

} // namespace stopline::agent
