// The result of comparing an array section between two runs, and its text.
#pragma once

#include "replay/analyses/comparison/sections/section_match.h"
#include "replay/analyses/comparison/sections/visit_groups.h"
#include "replay/model/coverage/coverage.h"

#include <QJsonObject>

namespace stopline::compare {

struct SectionQuery {
    QString section;
    QString file;
    int line = 0;
    int goodLine = 0; ///< The line in the good run's build. Zero means the same line.
    VisitGrouping grouping = VisitGrouping::Auto;

    friend bool operator==(const SectionQuery&, const SectionQuery&) = default;
};

struct SectionReport {
    /// The first group of visits that differs.
    struct Difference {
        std::size_t number = 0;                ///< The number among the groups, counted from 1.
        std::map<RankId, seek::Visit> visits;  ///< The first one of each rank of the bad run.
        std::optional<SectionMismatch> values; ///< It is empty if there are too many to list.
    };
    SectionQuery query;
    seek::VisitSummary line; ///< The summary of the line in the bad run.
    VisitGrouping grouping = VisitGrouping::ByNumber;
    int ranks = 0;
    int goodRanks = 0;
    std::size_t agreeing = 0; ///< The number of groups that agree.
    std::uint64_t values = 0; ///< The number of values in those groups.
    std::optional<Difference> difference;
    QString restart; ///< The text of Restart::text(). It is empty if the bad run is no restart.
    replay::Coverage coverage;
    QStringList notes;

    /// Returns the listed elements of the bad run. The result is empty without a difference.
    [[nodiscard]] std::span<const UnmatchedValues::Listed> elements() const;
    /// Returns the verdict, and where the unmatched values lie.
    [[nodiscard]] QStringList summary() const;
    /// Without a difference, they are part of the summary.
    [[nodiscard]] QStringList noteLines() const;
    [[nodiscard]] QStringList lines() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// Returns what is known about a listed element of the bad run besides its value. It may be empty.
[[nodiscard]] QString remarkOn(const UnmatchedValues::Listed& listed);

} // namespace stopline::compare
