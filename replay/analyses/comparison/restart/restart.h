// Describes how a restarted run is aligned with the continuous one.
#pragma once

#include "replay/analyses/comparison/operation.h"

#include <QStringList>

#include <optional>

namespace stopline::compare {

/// The value of the option `restart`.
struct RestartRule {
    enum class Kind : std::uint8_t { Auto, None, End, Stated };
    Kind kind = Kind::Auto;
    // The remaining fields apply to Kind::Stated.
    QString site = {};
    std::uint64_t iteration = 1;
    std::uint64_t goodIteration = 1;

    /// Reads "auto", "none", "end", "FILE:LINE=N" or "FILE:LINE:M=N".
    [[nodiscard]] static std::optional<RestartRule> parse(const QString& text);
};

enum class RestartBasis : std::uint8_t { EqualData, NearData, Ends, Stated };

/// Tells which operations of one rank have a counterpart in the other run. These correspond in order.
struct RankAlignment {
    /// These two are indexed by Operation::serial. Later operations have a counterpart, so a departure there
    /// is reported as usual.
    std::vector<bool> skippedGood;
    std::vector<bool> skippedBad;
    /// The communicators of the good run, by those of the bad run.
    std::map<std::uint64_t, std::uint64_t> goodComms = {};
    /// The event in the middle of the bad run's calls that have a counterpart.
    std::uint64_t middleEvent = 0;
    std::uint64_t loopEnd = 0; ///< The event of the last one that has another iteration in the good run.
};

} // namespace stopline::compare
