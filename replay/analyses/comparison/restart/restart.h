// How a restarted run lies against the continuous one.
#pragma once

#include "replay/analyses/comparison/operation.h"

#include <QStringList>

#include <optional>

namespace stopline::compare {

/// The value of the option `restart`.
struct RestartRule {
    enum class Kind : std::uint8_t { Auto, None, End, Stated };
    Kind kind = Kind::Auto;
    // Of Stated.
    QString site = {};
    std::uint64_t iteration = 1;
    std::uint64_t goodIteration = 1;

    /// "auto", "none", "end", "FILE:LINE=N" or "FILE:LINE:M=N"
    [[nodiscard]] static std::optional<RestartRule> parse(const QString& text);
};

enum class RestartBasis : std::uint8_t { EqualData, NearData, Ends, Stated };

/// Which operations of one rank have a counterpart in the other run. These correspond in order.
struct RankAlignment {
    /// By Operation::serial. Later operations have one, so a departure there is reported as usual.
    std::vector<bool> skippedGood;
    std::vector<bool> skippedBad;
    std::map<std::uint64_t, std::uint64_t> goodComms = {}; ///< by those of the bad run
    std::uint64_t middleEvent = 0;                         ///< of the bad run's calls that have a counterpart
    std::uint64_t loopEnd = 0; ///< the event of the last one that has another iteration in the good run
};

} // namespace stopline::compare
