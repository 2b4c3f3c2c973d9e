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
    int goodLine = 0; ///< in the good run's build; 0: the same one
    VisitGrouping grouping = VisitGrouping::Auto;

    friend bool operator==(const SectionQuery&, const SectionQuery&) = default;
};

struct SectionReport {
    /// The first group of visits that differs.
    struct Difference {
        std::size_t number = 0;                ///< among the groups, from 1
        std::map<RankId, seek::Visit> visits;  ///< the first one of each rank of the bad run
        std::optional<SectionMismatch> values; ///< nothing if there are too many to list
    };
    SectionQuery query;
    seek::VisitSummary line; ///< of the bad run
    VisitGrouping grouping = VisitGrouping::ByNumber;
    int ranks = 0;
    int goodRanks = 0;
    std::size_t agreeing = 0; ///< groups
    std::uint64_t values = 0; ///< in those
    std::optional<Difference> difference;
    QString restart; ///< as Restart::text(); empty if the bad run is none
    replay::Coverage coverage;
    QStringList notes;

    /// Those of the bad run; empty without a difference.
    [[nodiscard]] std::span<const UnmatchedValues::Listed> elements() const;
    /// The verdict, and where the unmatched values lie.
    [[nodiscard]] QStringList summary() const;
    /// Without a difference, they are part of the summary.
    [[nodiscard]] QStringList noteLines() const;
    [[nodiscard]] QStringList lines() const;
    [[nodiscard]] QJsonObject toJson() const;
};

/// What is known about a listed element of the bad run besides its value. It may be empty.
[[nodiscard]] QString remarkOn(const UnmatchedValues::Listed& listed);

} // namespace stopline::compare
